using Platform.Serialization.Registry;
using Platform.Sql.Catalog;

namespace Platform.Sql.Planning;

internal sealed record SchemaRegistration(string Subject, SchemaDraft Schema)
{
    /// <summary>The registry denies access until the topic exists, so the statement is planned again after that.</summary>
    public bool NeedsTopicFirst { get; init; }
}

/// <summary>The steps that run a statement: create the topics, register the schemas, store the change, and then delete the topics.</summary>
internal sealed record StatementPlan(string Message)
{
    /// <summary>Null if the statement changes nothing because of IF EXISTS or IF NOT EXISTS. The message is then a warning.</summary>
    public CatalogChange? Change { get; init; }

    public IReadOnlyList<SqlTopic> TopicsToCreate { get; init; } = [];

    public IReadOnlyList<string> TopicsToDelete { get; init; } = [];

    public IReadOnlyList<SchemaRegistration> SchemasToRegister { get; init; } = [];

    /// <summary>The subjects of the topics to delete. They need not exist.</summary>
    public IReadOnlyList<string> SubjectsToDelete { get; init; } = [];

    /// <summary>The topics that the caller must be allowed to read.</summary>
    public IReadOnlyList<string> TopicsRead { get; init; } = [];

    /// <summary>The topics that the caller must be allowed to write.</summary>
    public IReadOnlyList<string> TopicsWritten { get; init; } = [];
}
