using Platform.Api.SchemaRegistry.Compatibility;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>
/// A registration as it was worked out before its turn to write came: to compare wide schemas takes seconds, and nobody
/// else should wait for them. It counts as long as the subject is what it was.
/// </summary>
/// <param name="Basis">What it rests on.</param>
/// <param name="Asked">The schema with its metadata and rules.</param>
/// <param name="Schema">The same, with numbers for references to latest versions.</param>
/// <param name="Same">The live version that already holds it.</param>
/// <param name="Verdict">Whether it fits earlier versions; null when nobody asks.</param>
internal sealed record RegistrationDraft(
    SubjectSnapshot Basis, ParsedSchema Asked, ParsedSchema Schema, StoredSchema? Same, CompatibilityVerdict? Verdict);

/// <summary>Everything about a subject that decides on a registration.</summary>
internal sealed record SubjectSnapshot(IReadOnlyList<StoredSchema> Versions, RegistryConfig Config, RegistryMode Mode)
{
    public static SubjectSnapshot Of(RegistryReader registry, string subject) => new(
        registry.Store.Versions(subject, Visibility.LiveAndDeleted),
        registry.EffectiveConfig(subject), registry.EffectiveMode(subject));

    // Whatever changes a version puts another object in its place.
    public bool IsSame(SubjectSnapshot other) => Mode == other.Mode && Config == other.Config
        && Versions.SequenceEqual(other.Versions, ReferenceEqualityComparer.Instance);
}
