namespace Platform.Serialization.Protobuf;

/// <summary>A field of a message that options are made of, with the scope in which its type is named.</summary>
/// <param name="Field">The field.</param>
/// <param name="Name">As the text of a message has it: an extension is in brackets, with its full name.</param>
/// <param name="Scope">Full name of the message or package around it.</param>
/// <param name="File">The file that defines it.</param>
internal sealed record OptionField(ProtoField Field, string Name, string Scope, ProtoFile File);

/// <summary>Finds fields and extensions of the messages that options are made of.</summary>
internal sealed class OptionFields(ProtoSchema schema)
{
    /// <param name="message">The message that has the field.</param>
    /// <param name="name">An extension is in brackets.</param>
    /// <param name="scope">Where the name is written, from which an extension is looked for.</param>
    public OptionField? Find(ProtoType message, string name, string scope)
    {
        if (name.StartsWith('['))
            return (schema.Extension(name[1..^1], scope) ?? ProtoBuiltIns.Options.Extension(name[1..^1], scope))
                is { } extension && extension.Extended == message.FullName ? Of(extension) : null;
        // The text of a message names a group as its type is named.
        return message.Message!.AllFields.FirstOrDefault(field => field.Name == name || (field.IsGroup && field.Type == name))
            is { } found ? Of(found, message) : null;
    }

    public OptionField? Find(ProtoType message, int number) =>
        message.Message!.AllFields.FirstOrDefault(field => field.Number == number) is { } found ? Of(found, message)
            : (schema.Extension(message.FullName, number) ?? ProtoBuiltIns.Options.Extension(message.FullName, number))
                is { } extension ? Of(extension) : null;

    /// <summary>The message or enum that a field is of; null for a scalar.</summary>
    public ProtoType? TypeOf(OptionField field) => ProtoScalars.IsScalar(field.Field.Type) ? null
        : schema.Resolve(field.Field.Type, field.Scope) ?? ProtoBuiltIns.Options.Resolve(field.Field.Type, field.Scope);

    private static OptionField Of(ProtoField field, ProtoType message) =>
        new(field, field.IsGroup ? field.Type : field.Name, message.FullName, message.File);

    private static OptionField Of(ProtoExtension extension) =>
        new(extension.Field, $"[{extension.FullName}]", extension.Scope, extension.File);
}
