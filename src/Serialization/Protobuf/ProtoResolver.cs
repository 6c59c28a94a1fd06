using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Collects the types of a file and of what it imports, and checks that every name means one and every number is given
/// once.
/// </summary>
internal sealed class ProtoResolver
{
    private const int MaxFieldNumber = 536_870_911;
    private const int FirstReservedNumber = 19_000;
    private const int LastReservedNumber = 19_999;

    private readonly Dictionary<string, ProtoType> _types = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ProtoExtension> _extensions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ProtoFile> _imported = new(StringComparer.Ordinal);
    private readonly List<string> _missing = [];

    /// <param name="file">The schema.</param>
    /// <param name="references">Files by the path under which they are imported.</param>
    /// <param name="validate">False reads what was stored as it is.</param>
    /// <exception cref="SchemaParseException">A type is missing, or a name or number is taken.</exception>
    public static ProtoSchema Resolve(ProtoFile file, IReadOnlyDictionary<string, ProtoFile> references, bool validate)
    {
        var resolver = new ProtoResolver();
        resolver.AddTypes(file);
        resolver.AddImports(file, references);
        var substitutes = resolver.AddSubstitutes(references);
        foreach (var one in resolver._imported.Values.Prepend(file))
            resolver.AddExtensions(one);
        var schema = new ProtoSchema(file, resolver._types)
        {
            Imports = resolver._imported,
            Extensions = resolver._extensions,
            Substitutes = substitutes,
        };
        foreach (var one in resolver._imported.Values.Prepend(file))
            DescriptorOptions.Read(one, schema);
        if (validate)
            resolver.Check(schema);
        return schema;
    }

    private void AddImports(ProtoFile file, IReadOnlyDictionary<string, ProtoFile> references)
    {
        foreach (var import in file.Imports)
        {
            if (_imported.ContainsKey(import.Path))
                continue;
            if ((references.GetValueOrDefault(import.Path) ?? ProtoBuiltIns.Find(import.Path)) is { } imported)
                Import(import.Path, imported, references);
            else
                _missing.Add(import.Path);
        }
    }

    private void Import(string path, ProtoFile file, IReadOnlyDictionary<string, ProtoFile> references)
    {
        _imported.Add(path, file);
        AddImports(file, references);
        AddTypes(file);
    }

    // A reference may carry another name than the import: then all references are searched for the types, as Confluent's
    // registry does.
    private List<string> AddSubstitutes(IReadOnlyDictionary<string, ProtoFile> references)
    {
        var substitutes = _missing.Count == 0 ? [] : references.Keys.Where(name => !_imported.ContainsKey(name)).ToList();
        foreach (var name in substitutes.Where(name => !_imported.ContainsKey(name)))
            Import(name, references[name], references);
        return substitutes;
    }

    private void AddExtensions(ProtoFile file)
    {
        AddExtensions(file.Extends, file.Package, file);
        foreach (var message in file.Messages)
            AddExtensions(message, file.Package, file);
    }

    private void AddExtensions(ProtoMessage message, string scope, ProtoFile file)
    {
        var name = ProtoNames.Join(scope, message.Name);
        AddExtensions(message.Extends, name, file);
        foreach (var nested in message.Messages)
            AddExtensions(nested, name, file);
    }

    private void AddExtensions(List<ProtoExtend> extends, string scope, ProtoFile file)
    {
        foreach (var extend in extends)
        {
            var extended = ProtoNames.Resolve(_types, extend.Type, scope)?.FullName ?? extend.Type.TrimStart('.');
            foreach (var field in extend.Fields)
            {
                var name = ProtoNames.Join(scope, field.Name);
                _extensions.TryAdd(name, new ProtoExtension(name, extended, field, scope, file));
            }
        }
    }

    private void AddTypes(ProtoFile file)
    {
        foreach (var message in file.Messages)
            AddMessage(message, file.Package, file);
        foreach (var symbols in file.Enums)
            Add(new ProtoType(ProtoNames.Join(file.Package, symbols.Name), file.Package, null, symbols, file));
    }

    private void AddMessage(ProtoMessage message, string scope, ProtoFile file)
    {
        var name = ProtoNames.Join(scope, message.Name);
        Add(new ProtoType(name, file.Package, message, null, file));
        foreach (var nested in message.Messages)
            AddMessage(nested, name, file);
        foreach (var symbols in message.Enums)
            Add(new ProtoType(ProtoNames.Join(name, symbols.Name), file.Package, null, symbols, file));
    }

    private void Add(ProtoType type)
    {
        if (!_types.TryAdd(type.FullName, type) && _types[type.FullName].File == type.File)
            throw new SchemaParseException($"\"{type.FullName}\" is defined twice");
    }

    private void Check(ProtoSchema schema)
    {
        var file = schema.File;
        foreach (var message in file.Messages)
            CheckMessage(message, file.Package, file);
        foreach (var symbols in file.Enums)
            CheckEnum(symbols, file);
        foreach (var extend in file.Extends)
            CheckExtend(extend, file.Package);
        foreach (var method in file.Services.SelectMany(service => service.Methods))
        {
            CheckMessageType(method.Request, file.Package, $"method {method.Name}");
            CheckMessageType(method.Response, file.Package, $"method {method.Name}");
        }
        CheckOptions(schema);
    }

    // Options that no import defines are let pass, as their definitions are often not at hand.
    private static void CheckOptions(ProtoSchema schema)
    {
        var encoder = new OptionEncoder(schema);
        foreach (var part in ProtoOptionLists.Of(schema.File).Where(part => part.Options.Count > 0))
        {
            if (encoder.Misfit(part.Options, part.Kind, part.Scope) is { } misfit)
                throw Fail($"{part.Part}: {misfit}");
        }
    }

    private void CheckMessage(ProtoMessage message, string scope, ProtoFile file)
    {
        var name = ProtoNames.Join(scope, message.Name);
        var numbers = new Dictionary<int, string>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var field in message.AllFields)
        {
            var place = $"field {name}.{field.Name}";
            CheckNumber(field, message, place);
            if (!numbers.TryAdd(field.Number, field.Name))
                throw Fail($"{place}: the number {field.Number} is already used by \"{numbers[field.Number]}\"");
            if (!names.Add(field.Name))
                throw Fail($"{place}: the name is given twice");
            CheckSyntax(field, file, place);
            CheckFieldType(field, name, place);
        }
        foreach (var oneof in message.Oneofs)
            CheckOneof(oneof, name);
        message.Messages.ForEach(nested => CheckMessage(nested, name, file));
        message.Enums.ForEach(symbols => CheckEnum(symbols, file));
        message.Extends.ForEach(extend => CheckExtend(extend, name));
    }

    private static void CheckSyntax(ProtoField field, ProtoFile file, string place)
    {
        if (file.IsProto3 && field.IsRequired)
            throw Fail($"{place}: required fields are not allowed in proto3");
        if (file.IsProto3 && field.IsGroup)
            throw Fail($"{place}: groups are not allowed in proto3");
        if (file.Edition is not null && field.Label is "required" or "optional")
            throw Fail($"{place}: editions have no label {field.Label}; set features.field_presence instead");
        if (file.Edition is not null && field.IsGroup)
            throw Fail($"{place}: editions have no groups; set features.message_encoding = DELIMITED for a message");
    }

    private static void CheckOneof(ProtoOneof oneof, string scope)
    {
        if (oneof.Fields.Count == 0)
            throw Fail($"oneof {scope}.{oneof.Name}: it must have a field");
        if (oneof.Fields.Find(field => field.Label.Length > 0 || field.MapKey is not null) is { } labelled)
            throw Fail($"field {scope}.{labelled.Name}: a member of a oneof cannot have a label or be a map");
    }

    private static void CheckNumber(ProtoField field, ProtoMessage message, string place)
    {
        if (field.Number is < 1 or > MaxFieldNumber or (>= FirstReservedNumber and <= LastReservedNumber))
            throw Fail($"{place}: {field.Number} is not a valid field number");
        foreach (var reserved in message.Reserved)
        {
            if (reserved.Names.Contains(field.Name))
                throw Fail($"{place}: the name is reserved");
            if (reserved.Ranges.Any(range => field.Number >= range.From && field.Number <= range.To))
                throw Fail($"{place}: the number {field.Number} is reserved");
        }
    }

    private void CheckFieldType(ProtoField field, string scope, string place)
    {
        if (field.MapKey is { } key && !ProtoScalars.MayBeKey(key))
            throw Fail($"{place}: {key} cannot be the key of a map");
        if (!ProtoScalars.IsScalar(field.Type) && ProtoNames.Resolve(_types, field.Type, scope) is null)
            throw Fail($"{place}: the type \"{field.Type}\" is not defined, here or in an import{Missing()}");
    }

    private string Missing() => _missing.Count == 0 ? "" : ". "
        + $"The import \"{_missing[0]}\" is unknown: it is neither a built-in file nor the name of a reference";

    private void CheckMessageType(string type, string scope, string place)
    {
        if (ProtoNames.Resolve(_types, type, scope)?.Message is null)
            throw Fail($"{place}: \"{type}\" is not a message in this file or its imports{Missing()}");
    }

    private void CheckExtend(ProtoExtend extend, string scope)
    {
        CheckMessageType(extend.Type, scope, $"extend {extend.Type}");
        foreach (var field in extend.Fields)
            CheckFieldType(field, scope, $"extension {field.Name}");
    }

    private static void CheckEnum(ProtoEnum symbols, ProtoFile file)
    {
        if (symbols.Constants.Count == 0)
            throw Fail($"enum {symbols.Name}: it must have a constant");
        if (file.IsProto3 && symbols.Constants[0].Number != 0)
            throw Fail($"enum {symbols.Name}: the first constant must be 0 in proto3");
        var allowsAlias = symbols.Options.Exists(
            option => option is { Name: "allow_alias", Value: ProtoValue.Word { Value: "true" } });
        var numbers = new HashSet<int>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var constant in symbols.Constants)
        {
            if (!names.Add(constant.Name))
                throw Fail($"enum {symbols.Name}: \"{constant.Name}\" is given twice");
            if (!numbers.Add(constant.Number) && !allowsAlias)
                throw Fail($"enum {symbols.Name}: {constant.Number} is given twice without allow_alias");
        }
    }

    private static SchemaParseException Fail(FormattableString reason) =>
        new(reason.ToString(CultureInfo.InvariantCulture));
}
