using System.Collections.Immutable;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>A .proto file with the types that it defines and imports, by full name without a leading dot.</summary>
internal sealed class ProtoSchema(ProtoFile file, IReadOnlyDictionary<string, ProtoType> types) : ISchemaModel
{
    public string SchemaType => SchemaTypes.Protobuf;

    public ProtoFile File { get; } = file;

    public IReadOnlyDictionary<string, ProtoType> Types { get; } = types;

    /// <summary>The files that it and what it imports import, by path.</summary>
    public IReadOnlyDictionary<string, ProtoFile> Imports { get; init; } = ImmutableDictionary<string, ProtoFile>.Empty;

    /// <summary>Files that stand in for imports under names that no reference has.</summary>
    public IReadOnlyList<string> Substitutes { get; init; } = [];

    /// <summary>What the file and its imports add to messages of others, by full name.</summary>
    public IReadOnlyDictionary<string, ProtoExtension> Extensions { get; init; } =
        ImmutableDictionary<string, ProtoExtension>.Empty;

    /// <summary>The first message of the file, which is what a producer writes that names no other.</summary>
    public ProtoType? FirstMessage => File.Messages.Count == 0 ? null
        : Types.GetValueOrDefault(ProtoNames.Join(File.Package, File.Messages[0].Name));

    public bool HasTopLevelField(string name) => FirstMessage?.Message?.AllFields.Any(field => field.Name == name) == true;

    public IReadOnlyList<IIncompatibility> ProblemsReading(
        ISchemaModel writer, CompatibilityPolicy policy, CancellationToken cancellation = default) =>
        [.. ProtobufCompatibility.Compare((ProtoSchema)writer, this, cancellation).Where(one => !one.IsCompatible)];

    public LogicalType ToLogicalType() => ProtoLogicalTypes.Read(this);

    /// <summary>The same types, as one of its imports uses them.</summary>
    public ProtoSchema Within(ProtoFile file) => new(file, Types);

    /// <summary>The extension that a name means inside <paramref name="scope"/>, or null when there is none.</summary>
    public ProtoExtension? Extension(string name, string scope) => ProtoNames.Resolve(Extensions, name, scope);

    /// <summary>The extension of a message that has this number, or null.</summary>
    public ProtoExtension? Extension(string extended, int number) => Extensions.Values
        .FirstOrDefault(extension => extension.Field.Number == number && extension.Extended == extended);

    /// <summary>The type that a name means inside <paramref name="scope"/>, or null when there is none.</summary>
    public ProtoType? Resolve(string name, string scope) => ProtoNames.Resolve(Types, name, scope);
}

/// <summary>A message or an enum under its full name.</summary>
/// <param name="FullName">With the package, without a leading dot.</param>
/// <param name="Package">Of the file that defines it.</param>
/// <param name="Message">Null for an enum.</param>
/// <param name="Enum">Null for a message.</param>
/// <param name="File">The file that defines it.</param>
internal sealed record ProtoType(
    string FullName, string Package, ProtoMessage? Message, ProtoEnum? Enum, ProtoFile File)
{
    /// <summary>The name as messages of incompatibility show it.</summary>
    public string LocalName => Package.Length == 0 ? FullName : FullName[(Package.Length + 1)..];
}

/// <summary>A field that a file adds to a message, mostly to one of those that options are.</summary>
/// <param name="FullName">With the package and the message that it is written in.</param>
/// <param name="Extended">Full name of the message that gets it.</param>
/// <param name="Field">The field.</param>
/// <param name="Scope">Where it is written, from which its type is looked for.</param>
/// <param name="File">The file that defines it.</param>
internal sealed record ProtoExtension(string FullName, string Extended, ProtoField Field, string Scope, ProtoFile File);

internal static class ProtoNames
{
    public static string Join(string scope, string name) => scope.Length == 0 ? name : $"{scope}.{name}";

    /// <summary>Looks in the innermost scope first and then further out, as the language says.</summary>
    public static T? Resolve<T>(IReadOnlyDictionary<string, T> defined, string name, string scope)
        where T : class
    {
        if (name.StartsWith('.'))
            return defined.GetValueOrDefault(name[1..]);
        while (true)
        {
            if (defined.TryGetValue(Join(scope, name), out var found))
                return found;
            if (scope.Length == 0)
                return null;
            scope = scope.Contains('.', StringComparison.Ordinal)
                ? scope[..scope.LastIndexOf('.')] : "";
        }
    }
}
