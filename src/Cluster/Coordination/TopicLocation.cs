namespace Platform.Cluster.Coordination;

/// <summary>The present name and id of a topic, which change when it is undeleted under another name.</summary>
/// <param name="Name">Name of the topic.</param>
/// <param name="Id">Id of the topic.</param>
/// <param name="IsDeleted">True while the topic is deleted but can be undeleted.</param>
public readonly record struct TopicLocation(string Name, Uuid Id, bool IsDeleted = false);

/// <summary>Finds the topic that stored state refers to.</summary>
/// <param name="name">The name in the stored state.</param>
/// <param name="id">The id in the stored state; zero if it has none.</param>
/// <returns>Null if the topic is permanently deleted.</returns>
public delegate TopicLocation? LocateTopic(string name, Uuid id);
