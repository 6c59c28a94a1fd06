using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>Reads a FileDescriptorProto, which clients of .NET, Python and JavaScript register.</summary>
internal sealed class DescriptorReader
{
    private const int FirstEdition = 2023;
    private const int MaxFieldNumber = 536_870_911;

    // In proto2 the label is always written; a descriptor has one for every field.
    private readonly bool _isProto2;

    private DescriptorReader(bool isProto2) => _isProto2 = isProto2;

    /// <exception cref="SchemaParseException">The bytes are none.</exception>
    public static ProtoFile Read(byte[] data)
    {
        var decoder = new OptionDecoder(ProtoBuiltIns.Options) { KeepsOptions = true };
        var root = new DescriptorPart(decoder.Read(data, "FileDescriptorProto"));
        var edition = Edition(root);
        var syntax = edition is not null ? null : root.Text("syntax") is { Length: > 0 } text ? text : "proto2";
        var file = new ProtoFile
        {
            Syntax = syntax,
            Edition = edition,
            Package = root.Text("package") ?? "",
            Source = data,
            HasUnknownParts = decoder.SawUnknown,
        };
        new DescriptorReader(syntax == "proto2").Fill(file, root);
        return file.Messages.Count + file.Enums.Count + file.Extends.Count + file.Imports.Count > 0 ? file
            : throw new SchemaParseException("the FileDescriptorProto defines no message and no enum");
    }

    // EDITION_2023 stands for itself; the other names are for tests of compilers.
    private static string? Edition(DescriptorPart root) => root.Text("syntax") != "editions" ? null
        : root.Word("edition") is ['E', .. var name] ? name[(name.IndexOf('_', StringComparison.Ordinal) + 1)..]
        : root.Number("edition") is { } number ? $"{number - 1000 + FirstEdition}" : $"{FirstEdition}";

    private void Fill(ProtoFile file, DescriptorPart root)
    {
        file.Imports.AddRange(Imports(root));
        file.Options.AddRange(root.Options);
        file.Messages.AddRange(root.Parts("message_type").Select(message => Message(message, depth: 1)));
        file.Enums.AddRange(root.Parts("enum_type").Select(Enum));
        file.Services.AddRange(root.Parts("service").Select(Service));
        file.Extends.AddRange(Extends(root));
    }

    private static IEnumerable<ProtoImport> Imports(DescriptorPart root)
    {
        var (publics, weak) = (root.Numbers("public_dependency").ToHashSet(), root.Numbers("weak_dependency").ToHashSet());
        return root.Texts("dependency")
            .Select((path, i) => new ProtoImport(path, publics.Contains(i) ? "public" : weak.Contains(i) ? "weak" : ""))
            .Concat(root.Texts("option_dependency").Select(path => new ProtoImport(path, "option")));
    }

    private ProtoMessage Message(DescriptorPart part, int depth)
    {
        if (depth > ProtoParser.MaxNesting)
            throw new SchemaParseException($"messages are nested deeper than {ProtoParser.MaxNesting}");
        var message = new ProtoMessage(part.Name) { Visibility = Visibility(part) };
        var nested = part.Parts("nested_type").ToLookup(DescriptorOptions.IsMapEntry);
        message.Oneofs.AddRange(part.Parts("oneof_decl").Select(Oneof));
        AddFields(message, part, nested[true].ToDictionary(entry => entry.Name, StringComparer.Ordinal));
        message.Oneofs.RemoveAll(oneof => oneof.Fields.Count == 0);
        message.Messages.AddRange(nested[false].Select(one => Message(one, depth + 1)));
        message.Enums.AddRange(part.Parts("enum_type").Select(Enum));
        message.Extends.AddRange(Extends(part));
        message.Options.AddRange(part.Options);
        message.Reserved.AddRange(Reserved(part, includesEnd: false));
        message.Extensions.AddRange(Extensions(part));
        return message;
    }

    private static ProtoOneof Oneof(DescriptorPart part)
    {
        var oneof = new ProtoOneof(part.Name);
        oneof.Options.AddRange(part.Options);
        return oneof;
    }

    private void AddFields(ProtoMessage message, DescriptorPart part, Dictionary<string, DescriptorPart> maps)
    {
        foreach (var field in part.Parts("field"))
        {
            var type = field.Text("type_name") ?? "";
            if (field.Word("label") == "LABEL_REPEATED" && maps.TryGetValue(type[(type.LastIndexOf('.') + 1)..], out var entry))
                message.Fields.Add(Map(field, entry));
            else if (!field.Is("proto3_optional") && field.Number("oneof_index") is { } at and >= 0
                && at < message.Oneofs.Count)
                message.Oneofs[at].Fields.Add(Field(field, isMember: true));
            else
                message.Fields.Add(Field(field));
        }
    }

    private static ProtoField Map(DescriptorPart field, DescriptorPart entry)
    {
        var (key, value) = (entry.Parts("field").FirstOrDefault(one => one.Number("number") == 1),
            entry.Parts("field").FirstOrDefault(one => one.Number("number") == 2));
        return new ProtoField
        {
            Type = TypeOf(value),
            MapKey = TypeOf(key),
            Name = field.Name,
            Number = field.Number("number") ?? 0,
            Options = FieldOptions(field, ""),
        };
    }

    private ProtoField Field(DescriptorPart part, bool isMember = false)
    {
        var label = part.Word("label") is ['L', ..] name ? name["LABEL_".Length..].ToLowerInvariant() : "";
        var isWritten = label == "repeated" || part.Is("proto3_optional") || (_isProto2 && !isMember);
        // Editions have no groups; some clients call a message so that travels as one.
        var isGroup = _isProto2 && part.Word("type") == "TYPE_GROUP";
        var type = TypeOf(part);
        return new ProtoField
        {
            Label = isWritten ? label : "",
            Type = isGroup ? type[(type.LastIndexOf('.') + 1)..] : type,
            Name = part.Name,
            Number = part.Number("number") ?? 0,
            IsGroup = isGroup,
            Options = FieldOptions(part, type),
        };
    }

    private static string TypeOf(DescriptorPart field) => field.Text("type_name") is { Length: > 0 } name ? name
        : field.Word("type") is { Length: > 5 } type ? type["TYPE_".Length..].ToLowerInvariant() : "";

    private static List<ProtoOption> FieldOptions(DescriptorPart field, string type)
    {
        var options = field.Options;
        if (field.Text("default_value") is { } preset)
            options.Insert(0, new ProtoOption("default", type switch
            {
                "string" => new ProtoValue.Text(preset),
                "bytes" => new ProtoValue.Text(new ProtoTokens($"\"{preset}\"").Text()),
                _ => new ProtoValue.Word(preset),
            }));
        if (field.Text("json_name") is { } json && json != ProtoJsonNames.Of(field.Name))
            options.Add(new ProtoOption("json_name", new ProtoValue.Text(json)));
        return options;
    }

    private IEnumerable<ProtoExtend> Extends(DescriptorPart part) => part.Parts("extension")
        .GroupBy(field => field.Text("extendee") ?? "", StringComparer.Ordinal).Select(group =>
        {
            var extend = new ProtoExtend(group.Key);
            extend.Fields.AddRange(group.Select(field => Field(field)));
            return extend;
        });

    private static ProtoEnum Enum(DescriptorPart part)
    {
        var symbols = new ProtoEnum(part.Name) { Visibility = Visibility(part) };
        symbols.Constants.AddRange(part.Parts("value").Select(
            value => new ProtoConstant(value.Name, value.Number("number") ?? 0, value.Options)));
        symbols.Options.AddRange(part.Options);
        symbols.Reserved.AddRange(Reserved(part, includesEnd: true));
        return symbols;
    }

    private static string Visibility(DescriptorPart part) => part.Word("visibility") switch
    {
        "VISIBILITY_LOCAL" => "local",
        "VISIBILITY_EXPORT" => "export",
        _ => "",
    };

    private static IEnumerable<ProtoReserved> Reserved(DescriptorPart part, bool includesEnd)
    {
        var ranges = part.Parts("reserved_range").Select(range => Range(range, includesEnd)).ToList();
        var names = part.Texts("reserved_name").ToList();
        return new[] { new ProtoReserved(ranges, []), new ProtoReserved([], names) }
            .Where(reserved => reserved.Ranges.Count + reserved.Names.Count > 0);
    }

    // Ranges with options are statements of their own.
    private static IEnumerable<ProtoReserved> Extensions(DescriptorPart part)
    {
        var ranges = part.Parts("extension_range").ToLookup(range => range.Options.Count > 0);
        var plain = ranges[false].Select(range => Range(range, includesEnd: false)).ToList();
        return ranges[true].Select(range => new ProtoReserved([Range(range, includesEnd: false)], []) { Options = range.Options })
            .Concat(plain.Count > 0 ? [new ProtoReserved(plain, [])] : []);
    }

    private static (int From, int To) Range(DescriptorPart range, bool includesEnd)
    {
        var last = (range.Number("end") ?? 0) - (includesEnd ? 0 : 1);
        return (range.Number("start") ?? 0, last >= (includesEnd ? int.MaxValue : MaxFieldNumber) ? ProtoReserved.Max : last);
    }

    private static ProtoService Service(DescriptorPart part)
    {
        var service = new ProtoService(part.Name);
        service.Options.AddRange(part.Options);
        service.Methods.AddRange(part.Parts("method").Select(method => new ProtoMethod
        {
            Name = method.Name,
            Request = method.Text("input_type") ?? "",
            Response = method.Text("output_type") ?? "",
            StreamsRequest = method.Is("client_streaming"),
            StreamsResponse = method.Is("server_streaming"),
            Options = method.Options,
        }));
        return service;
    }
}
