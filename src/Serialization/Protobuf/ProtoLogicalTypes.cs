using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Reads a .proto file as the type of a table's rows: that of its message, or where it has several a row with a field for each.
/// </summary>
internal sealed class ProtoLogicalTypes
{
    private const string EntrySuffix = "Entry";
    private const string Payload = "value";

    private readonly ProtoSchema _schema;
    private readonly Dictionary<ProtoMessage, LogicalType> _known = [];
    private readonly Dictionary<ProtoMessage, NullableType> _payloads = [];
    private int _level;

    private ProtoLogicalTypes(ProtoSchema schema) => _schema = schema;

    /// <exception cref="LogicalTypeException">A part of the schema cannot be a column.</exception>
    public static LogicalType Read(ProtoSchema schema) => new ProtoLogicalTypes(schema).ReadFile();

    private LogicalType ReadFile()
    {
        var names = RootOf(_schema.File) is { } root ? [root] : MessagesOf(_schema.File, depth: 0);
        var messages = names.Select(name => _schema.Types.GetValueOrDefault(name) is { Message: not null } message ? message
            : throw new LogicalTypeException($"the file has no message {name}")).ToList();
        return messages switch
        {
            [] => throw new LogicalTypeException("the file has no message"),
            [var only] => ProtoLogicalScalars.Unwrapped(only.FullName) ?? ReadMessage(only),
            _ => new LogicalType(LogicalKind.STRUCT)
            {
                Fields = [.. messages.Select(one => new LogicalField(one.FullName, ReadMessage(one), IsNullable: true))],
            },
        };
    }

    private static string? RootOf(ProtoFile file) => ProtoMeta.Param(file.Options, ProtoMeta.File, "logical.root");

    // A file that only hands on another one is that file.
    private List<string> MessagesOf(ProtoFile file, int depth)
    {
        if (file.Messages.Count > 0 || file.Enums.Count > 0 || depth > SchemaLimits.MaxReferenceDepth)
            return [.. file.Messages.Select(message => ProtoNames.Join(file.Package, message.Name))];
        return file.Imports.Find(import => import.IsPublic) is { } handedOn
            && _schema.Imports.GetValueOrDefault(handedOn.Path) is { } other ? MessagesOf(other, depth + 1) : [];
    }

    private LogicalType ReadMessage(ProtoType message)
    {
        if (_known.TryGetValue(message.Message!, out var known))
            return known;
        var type = _known[message.Message!] = new LogicalType(LogicalKind.STRUCT);
        type.Fields = [.. message.Message!.Fields.Select(field => ReadField(field, message)),
            .. message.Message.Oneofs.Select(oneof => new LogicalField(oneof.Name, ReadOneof(oneof, message), IsNullable: true))];
        return type;
    }

    // What is not written is null, or for a list and a map an empty one. The 0 of a number that proto3 leaves out is no default:
    // a table would show null.
    private LogicalField ReadField(ProtoField field, ProtoType scope)
    {
        var (type, isNullable) = Read(field, scope);
        var hasDefault = type.Kind is LogicalKind.ARRAY or LogicalKind.MAP or LogicalKind.MULTISET && !isNullable;
        return new LogicalField(field.Name, type, isNullable)
        {
            Number = field.Number,
            Default = hasDefault || field.Options.Exists(option => option.Name == "default")
                || Param(field, "logical.default") is not null ? FieldDefault.Value : FieldDefault.None,
        };
    }

    private LogicalType ReadOneof(ProtoOneof oneof, ProtoType scope) => new(LogicalKind.UNION)
    {
        Fields = [.. oneof.Fields.Select(field => new LogicalField(
            Param(field, "logical.branch") ?? field.Name, Read(field, scope).Type, IsNullable: true)
        {
            Number = field.Number,
        })],
    };

    private NullableType Read(ProtoField field, ProtoType scope)
    {
        if (++_level > LogicalLimits.MaxDepth)
            throw LogicalTypeException.TooDeep();
        var type = field.IsGroup ? throw new LogicalTypeException($"the field {field.Name} is a group; make it a message")
            : ReadType(field, _schema.Resolve(field.Type, scope.FullName));
        _level--;
        return type;
    }

    private NullableType ReadType(ProtoField field, ProtoType? type)
    {
        var isMessage = type?.Message is not null;
        var isNullable = Param(field, "flink.notNull") is { } notNull ? notNull != "true" : isMessage && !field.IsRepeated;
        if (field.MapKey is { } key)
            return new NullableType(LogicalType.Map(new NullableType(ProtoLogicalScalars.Read(key, field), IsNullable: false),
                new NullableType(ReadOne(field, type).Type, isMessage), IsMultiset(field)), isNullable);
        if (field.IsRepeated)
            return new NullableType(IsEntry(type) ? ReadEntries(field, type!)
                : new LogicalType(LogicalKind.ARRAY) { Values = ReadOne(field, type) }, isNullable);
        var one = ReadOne(field, type);
        return one with { IsNullable = one.IsNullable || isNullable || field.Label == "optional" || IsWrapped(field) };
    }

    /// <summary>What one value of the field is; nullable where it can be null also in a list.</summary>
    private NullableType ReadOne(ProtoField field, ProtoType? type)
    {
        if (type?.Message is null)
            return new NullableType(type?.Enum is { } symbols ? ReadEnum(symbols) : ProtoLogicalScalars.Read(field.Type, field),
                IsNullable: false);
        if (ProtoLogicalScalars.Unwrapped(type.FullName) is { } value)
            return new NullableType(value, IsNullable: true);
        return IsWrapped(field) ? ReadPayload(type)
            : new NullableType(ProtoLogicalScalars.WellKnown(type.FullName, field) ?? ReadMessage(type), IsNullable: false);
    }

    private static LogicalType ReadEnum(ProtoEnum symbols) => new(LogicalKind.ENUM)
    {
        Symbols = [.. symbols.Constants.Select(constant => constant.Name)],
    };

    // Flink puts what a field cannot be, such as a list that may be null, into a message of its own.
    private NullableType ReadPayload(ProtoType wrapper)
    {
        if (_payloads.TryGetValue(wrapper.Message!, out var known))
            return known;
        return _payloads[wrapper.Message!] = wrapper.Message!.Fields.Find(field => field.Name == Payload) is { } field
            ? Read(field, wrapper)
            : wrapper.Message.Oneofs.Find(oneof => oneof.Name == Payload) is { } oneof
            ? new NullableType(ReadOneof(oneof, wrapper), IsNullable: true)
            : throw new LogicalTypeException($"{wrapper.FullName} is marked as flink.wrapped and has no {Payload}");
    }

    private LogicalType ReadEntries(ProtoField field, ProtoType entry)
    {
        var columns = ReadMessage(entry).Fields.ToDictionary(
            column => column.Name, column => new NullableType(column.Type, column.IsNullable), StringComparer.Ordinal);
        return LogicalType.Map(columns["key"], columns[Payload], IsMultiset(field));
    }

    private static bool IsEntry(ProtoType? type) => type?.Message is { } message
        && message.Name.EndsWith(EntrySuffix, StringComparison.Ordinal)
        && message.Fields.Select(field => field.Name).Concat(message.Oneofs.Select(oneof => oneof.Name))
            .Order(StringComparer.Ordinal).SequenceEqual(["key", Payload], StringComparer.Ordinal);

    private static bool IsMultiset(ProtoField field) => Param(field, "flink.type") == "multiset";

    private static bool IsWrapped(ProtoField field) => Param(field, "flink.wrapped") == "true";

    private static string? Param(ProtoField field, string key) => ProtoMeta.Param(field.Options, ProtoMeta.Field, key);
}
