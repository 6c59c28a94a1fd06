using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Writes options as descriptors have them: each under the number and in the encoding that descriptor.proto or the
/// extension that defines it says.
/// </summary>
internal sealed class OptionEncoder(ProtoSchema schema)
{
    private const string AnyType = "google.protobuf.Any";

    private readonly OptionFields _fields = new(schema);

    /// <param name="to">Where to.</param>
    /// <param name="options">What a file, a message or something in it has.</param>
    /// <param name="kind">The message of descriptor.proto that they are, such as FieldOptions.</param>
    /// <param name="scope">Where they are written, from which their names are looked for.</param>
    /// <remarks>What cannot be written is left out: it was stored before it was checked, and the rest is still of use.</remarks>
    public void Write(WireWriter to, IEnumerable<ProtoOption> options, string kind, string scope)
    {
        var type = ProtoBuiltIns.Options.Types[$"google.protobuf.{kind}"];
        var members = OptionTree.Of(options.Where(IsReal)).Members
            .Where(member => _fields.Find(type, member.Name, scope) is not null && Misfit(type, member, scope) is null);
        Members(to, type, members, scope);
    }

    /// <summary>True for an option that <see cref="Write"/> does not leave out.</summary>
    public bool Knows(ProtoOption option, string kind, string scope)
    {
        var type = ProtoBuiltIns.Options.Types[$"google.protobuf.{kind}"];
        var member = OptionTree.Of([option]).Members[0];
        return IsReal(option) && _fields.Find(type, member.Name, scope) is not null && Misfit(type, member, scope) is null;
    }

    /// <summary>What is wrong with the value of an option whose definition is known, or null.</summary>
    public string? Misfit(IEnumerable<ProtoOption> options, string kind, string scope)
    {
        var type = ProtoBuiltIns.Options.Types[$"google.protobuf.{kind}"];
        return OptionTree.Of(options.Where(IsReal)).Members
            .Where(member => _fields.Find(type, member.Name, scope) is not null)
            .Select(member => Misfit(type, member, scope)).FirstOrDefault(problem => problem is not null);
    }

    // The default and the name in JSON are written as options and are none.
    private static bool IsReal(ProtoOption option) => option.Name is not ("default" or "json_name");

    private string? Misfit(ProtoType type, (string Name, ProtoValue Value) member, string scope)
    {
        try
        {
            Members(new WireWriter(), type, [member], scope);
            return null;
        }
        catch (SchemaParseException error)
        {
            return error.Message;
        }
    }

    // By number, as every encoder does, so that equal options give equal bytes.
    private void Members(
        WireWriter to, ProtoType type, IEnumerable<(string Name, ProtoValue Value)> members, string scope)
    {
        var found = members.Select(member => (member.Value, Field: _fields.Find(type, member.Name, scope)
            ?? throw new SchemaParseException($"option: {type.FullName} has no field {member.Name}")));
        foreach (var same in found.GroupBy(member => member.Field.Field.Number).OrderBy(group => group.Key))
        {
            var field = same.First().Field;
            try
            {
                Field(to, field,
                    [.. same.SelectMany(one => one.Value is ProtoValue.List list ? list.Items : [one.Value])], scope);
            }
            catch (SchemaParseException error) when (!error.Message.StartsWith("option", StringComparison.Ordinal))
            {
                throw new SchemaParseException($"option {field.Name}: {error.Message}");
            }
        }
    }

    private void Field(WireWriter to, OptionField field, List<ProtoValue> values, string scope)
    {
        if (values.Count > 1 && !field.Field.IsRepeated)
            throw new SchemaParseException("it is given twice");
        var type = _fields.TypeOf(field);
        var isNumber = field.Field.MapKey is null && type?.Message is null && field.Field.Type is not ("string" or "bytes");
        if (isNumber && field.Field.IsRepeated && ProtoFeatures.IsPacked(field.File, field.Field))
        {
            to.Message(field.Field.Number, packed => values.ForEach(value => Number(packed, field, type, value)),
                evenIfEmpty: false);
            return;
        }
        foreach (var value in values)
        {
            if (isNumber || type?.Message is null && field.Field.MapKey is null)
            {
                to.Tag(field.Field.Number, type is null ? OptionScalars.TypeOf(field.Field.Type) : WireType.Varint);
                Number(to, field, type, value);
            }
            else
            {
                Message(to, field, type, value, scope);
            }
        }
    }

    private static void Number(WireWriter to, OptionField field, ProtoType? type, ProtoValue value)
    {
        if (type?.Enum is null)
        {
            OptionScalars.Write(to, field.Field.Type, value);
            return;
        }
        var word = (value as ProtoValue.Word)?.Value ?? "";
        var number = type.Enum.Constants.Find(constant => constant.Name == word)?.Number ?? (int?)OptionScalars.Integer(word)
            ?? throw new SchemaParseException($"a constant of {type.FullName} is expected");
        to.Varint((ulong)(long)number);
    }

    private void Message(WireWriter to, OptionField field, ProtoType? type, ProtoValue value, string scope)
    {
        var message = value as ProtoValue.Message
            ?? throw new SchemaParseException($"a value in braces is expected, of {type?.FullName ?? "a map"}");
        var isDelimited = type is not null && ProtoFeatures.IsDelimited(field.File, field.Field);
        if (!isDelimited)
        {
            to.Message(field.Field.Number, inner => Body(inner, field, type, message, scope));
            return;
        }
        to.Tag(field.Field.Number, WireType.StartGroup);
        Body(to, field, type, message, scope);
        to.Tag(field.Field.Number, WireType.EndGroup);
    }

    private void Body(WireWriter to, OptionField field, ProtoType? type, ProtoValue.Message message, string scope)
    {
        if (field.Field.MapKey is not null)
            Members(to, OptionMaps.EntryOf(field), message.Members, scope);
        else if (type!.FullName == AnyType && message.Members is [{ Name: ['[', ..] } any]
            && any.Name.Contains('/', StringComparison.Ordinal))
            Any(to, any.Name[1..^1], any.Value, scope);
        else
            Members(to, type, message.Members, scope);
    }

    // { [type.googleapis.com/acme.M] { … } } stands for the message in its encoding.
    private void Any(WireWriter to, string url, ProtoValue value, string scope)
    {
        var name = url[(url.LastIndexOf('/') + 1)..];
        var type = schema.Types.GetValueOrDefault(name) is { Message: not null } found ? found
            : throw new SchemaParseException($"the message {name} is not defined, here or in an import");
        to.Text(1, url);
        to.Message(2, inner => Members(inner, type, ProtoMeta.Members(value), scope), evenIfEmpty: false);
    }
}
