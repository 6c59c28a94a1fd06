namespace Platform.Operations.Diagnosis;

/// <summary>A finding that somebody knows of: until then it counts for nothing.</summary>
/// <param name="Key">The finding's key.</param>
/// <param name="UntilMs">When it counts again, in ms since 1970.</param>
/// <param name="Reason">Why, in the words of whoever muted it; may be empty.</param>
public sealed record Mute(string Key, long UntilMs, string Reason);
