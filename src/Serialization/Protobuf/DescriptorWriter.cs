using System.Text;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Writes a file as a FileDescriptorProto, which clients of .NET, Python and JavaScript ask for: what protoc makes of the text.
/// </summary>
internal sealed class DescriptorWriter
{
    private const int MaxField = 536_870_911;

    private readonly ProtoSchema _schema;
    private readonly OptionEncoder _options;

    private DescriptorWriter(ProtoSchema schema)
    {
        _schema = schema;
        _options = new OptionEncoder(schema);
    }

    public static byte[] Write(ProtoSchema schema) => schema.File is { HasUnknownParts: true, Source: { } source } ? source
        : new DescriptorWriter(schema).File().ToArray();

    private WireWriter File()
    {
        var file = _schema.File;
        var to = new WireWriter();
        to.Text(1, "default");
        to.Text(2, file.Package.Length == 0 ? null : file.Package);
        var imports = Imports().ToList();
        imports.ForEach(import => to.Text(3, import.Path));
        file.Messages.ForEach(message => to.Message(4, inner => Message(inner, message, file.Package)));
        file.Enums.ForEach(symbols => to.Message(5, inner => Enum(inner, symbols, file.Package)));
        file.Services.ForEach(service => to.Message(6, inner => Service(inner, service)));
        file.Extends.ForEach(extend => Extend(to, 7, extend, file.Package));
        Options(to, 8, file.Options, "FileOptions", file.Package);
        for (var i = 0; i < imports.Count; i++)
            to.Int(imports[i].Kind == "weak" ? 11 : 10, imports[i].Kind.Length == 0 ? null : i);
        to.Text(12, file.Edition is not null ? "editions" : file.IsProto3 ? "proto3" : null);
        to.Int(14, file.Edition is { } edition ? Constant("Edition", $"EDITION_{edition}") : null);
        foreach (var import in file.Imports.Where(import => import.Kind == "option"))
            to.Text(15, import.Path);
        return to;
    }

    // Readers can only load files that references name: those replace an import under another name.
    private IEnumerable<ProtoImport> Imports() => _schema.File.Imports
        .Where(import => import.Kind != "option" && _schema.Imports.ContainsKey(import.Path))
        .Concat(_schema.Substitutes.Select(path => new ProtoImport(path, "")));

    private static int? Constant(string type, string name) => ProtoBuiltIns.Options.Types[$"google.protobuf.{type}"]
        .Enum!.Constants.Find(constant => constant.Name == name)?.Number;

    private void Options(WireWriter to, int number, List<ProtoOption> options, string kind, string scope) =>
        to.Message(number, inner => _options.Write(inner, options, kind, scope), evenIfEmpty: false);

    private void Message(WireWriter to, ProtoMessage message, string scope)
    {
        var name = ProtoNames.Join(scope, message.Name);
        to.Text(1, message.Name);
        var own = new List<string>();
        foreach (var field in message.Fields)
            to.Message(2, inner => Field(inner, field, name, OwnOneof(field, message, own), null));
        for (var i = 0; i < message.Oneofs.Count; i++)
        {
            foreach (var field in message.Oneofs[i].Fields)
                to.Message(2, inner => Field(inner, field, name, i, null));
        }
        message.Messages.ForEach(nested => to.Message(3, inner => Message(inner, nested, name)));
        foreach (var map in message.Fields.Where(field => field.MapKey is not null))
            to.Message(3, inner => MapEntry(inner, map, name));
        message.Enums.ForEach(symbols => to.Message(4, inner => Enum(inner, symbols, name)));
        message.Extensions.ForEach(extensions => Extensions(to, extensions, name));
        message.Extends.ForEach(extend => Extend(to, 6, extend, name));
        Options(to, 7, message.Options, "MessageOptions", name);
        message.Oneofs.ForEach(oneof => to.Message(8, inner =>
        {
            inner.Text(1, oneof.Name);
            Options(inner, 2, oneof.Options, "OneofOptions", name);
        }));
        own.ForEach(oneof => to.Message(8, inner => inner.Text(1, oneof)));
        foreach (var range in message.Reserved.SelectMany(reserved => reserved.Ranges))
            to.Message(9, inner => Range(inner, range, MaxField));
        foreach (var reserved in message.Reserved.SelectMany(reserved => reserved.Names))
            to.Text(10, reserved);
        to.Int(11, Visibility(message.Visibility));
    }

    private static int? Visibility(string word) => word switch { "local" => 1, "export" => 2, _ => null };

    // An optional field of proto3 is the only member of a oneof that nobody wrote.
    private int? OwnOneof(ProtoField field, ProtoMessage message, List<string> own)
    {
        if (!_schema.File.IsProto3 || field.Label != "optional")
            return null;
        own.Add("_" + field.Name);
        return message.Oneofs.Count + own.Count - 1;
    }

    private void Extensions(WireWriter to, ProtoReserved extensions, string scope)
    {
        foreach (var range in extensions.Ranges)
        {
            to.Message(5, inner =>
            {
                Range(inner, range, MaxField);
                Options(inner, 3, extensions.Options, "ExtensionRangeOptions", scope);
            });
        }
    }

    private void Field(WireWriter to, ProtoField field, string scope, int? oneof, string? extendee)
    {
        to.Text(1, field.Name);
        to.Text(2, extendee);
        to.Int(3, field.Number);
        to.Int(4, field.IsRepeated ? 3 : field.IsRequired ? 2 : 1);
        if (field.MapKey is not null)
        {
            to.Int(5, Constant("FieldDescriptorProto.Type", "TYPE_MESSAGE"));
            to.Text(6, $".{scope}.{EntryName(field.Name)}");
        }
        else
        {
            Type(to, field.Type, scope, field.IsGroup);
        }
        if (field.Options.Find(option => option.Name == "default") is { } preset)
            to.Text(7, OptionScalars.Default(field.Type, preset.Value));
        Options(to, 8, field.Options, "FieldOptions", scope);
        to.Int(9, oneof);
        to.Text(10, field.Options.Find(option => option.Name == "json_name")?.Value is ProtoValue.Text json
            ? json.Value : ProtoJsonNames.Of(field.Name));
        to.Bool(17, _schema.File.IsProto3 && field.Label == "optional");
    }

    private void Type(WireWriter to, string type, string scope, bool isGroup)
    {
        var found = ProtoScalars.IsScalar(type) ? null : _schema.Resolve(type, scope);
        var kind = ProtoScalars.IsScalar(type) ? type.ToUpperInvariant()
            : isGroup ? "GROUP" : found?.Enum is not null ? "ENUM" : "MESSAGE";
        to.Int(5, Constant("FieldDescriptorProto.Type", $"TYPE_{kind}"));
        if (!ProtoScalars.IsScalar(type))
            to.Text(6, found is null ? type : "." + found.FullName);
    }

    private void MapEntry(WireWriter to, ProtoField map, string scope)
    {
        to.Text(1, EntryName(map.Name));
        // The check of UTF-8 is that of the map; no other option of it concerns what is in it.
        var options = map.Options.FindAll(option => option.Name == "features.utf8_validation");
        var key = new ProtoField { Type = map.MapKey!, Name = "key", Number = 1, Options = options };
        var value = new ProtoField { Type = map.Type, Name = "value", Number = 2, Options = options };
        to.Message(2, inner => Field(inner, key, scope, null, null));
        to.Message(2, inner => Field(inner, value, scope, null, null));
        to.Message(7, inner => inner.Bool(7, true));
    }

    private static string EntryName(string field)
    {
        var name = new StringBuilder();
        foreach (var part in field.Split('_', StringSplitOptions.RemoveEmptyEntries))
            name.Append(char.ToUpperInvariant(part[0])).Append(part.AsSpan(1));
        return name.Append("Entry").ToString();
    }

    private void Extend(WireWriter to, int number, ProtoExtend extend, string scope)
    {
        var extended = _schema.Resolve(extend.Type, scope);
        foreach (var field in extend.Fields)
            to.Message(number, inner => Field(inner, field, scope, null,
                extended is null ? extend.Type : "." + extended.FullName));
    }

    private void Enum(WireWriter to, ProtoEnum symbols, string scope)
    {
        to.Text(1, symbols.Name);
        foreach (var constant in symbols.Constants)
        {
            to.Message(2, inner =>
            {
                inner.Text(1, constant.Name);
                inner.Int(2, constant.Number);
                Options(inner, 3, constant.Options, "EnumValueOptions", scope);
            });
        }
        Options(to, 3, symbols.Options, "EnumOptions", ProtoNames.Join(scope, symbols.Name));
        // Ranges of enums include their end, unlike those of messages.
        foreach (var range in symbols.Reserved.SelectMany(reserved => reserved.Ranges))
            to.Message(4, inner => Range(inner, (range.From, range.To), int.MaxValue, includesEnd: true));
        foreach (var reserved in symbols.Reserved.SelectMany(reserved => reserved.Names))
            to.Text(5, reserved);
        to.Int(6, Visibility(symbols.Visibility));
    }

    private static void Range(WireWriter to, (int From, int To) range, int max, bool includesEnd = false)
    {
        to.Int(1, range.From);
        var last = Math.Min(range.To, max);
        to.Int(2, includesEnd ? last : last + 1);
    }

    private void Service(WireWriter to, ProtoService service)
    {
        var name = ProtoNames.Join(_schema.File.Package, service.Name);
        to.Text(1, service.Name);
        foreach (var method in service.Methods)
        {
            to.Message(2, inner =>
            {
                inner.Text(1, method.Name);
                inner.Text(2, "." + _schema.Resolve(method.Request, _schema.File.Package)?.FullName);
                inner.Text(3, "." + _schema.Resolve(method.Response, _schema.File.Package)?.FullName);
                Options(inner, 4, method.Options, "MethodOptions", name);
                inner.Bool(5, method.StreamsRequest);
                inner.Bool(6, method.StreamsResponse);
            });
        }
        Options(to, 3, service.Options, "ServiceOptions", name);
    }
}
