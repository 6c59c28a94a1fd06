using System.Text;
using Platform.Serialization.Protobuf;

namespace Platform.Connect.Mappings;

/// <summary>Derives a proto3 file from a Connect schema. An instance converts one schema.</summary>
internal sealed class ConnectToProtobuf(MappingOptions options, bool usesOptional, bool usesWrappers)
{
    private const string WellKnownPackage = "google.protobuf";

    private readonly SortedSet<string> _imports = new(StringComparer.Ordinal);
    private int _unnamed;

    public (string Text, string? RecordName) Convert(Schema schema)
    {
        var (package, name) = schema.Type == SchemaType.Struct ? NameOf(schema) : (WellKnownPackage, WrapperOf(schema));
        var message = schema.Type == SchemaType.Struct ? MessageOf(name, schema) : $"message {name} {{ {ScalarOf(schema)} value = 1; }}\n";
        var header = package.Length == 0 ? "" : $"package {string.Join('.', package.Split('.').Select(options.ValidNameOf))};\n";
        return ($"syntax = \"proto3\";\n{header}{string.Concat(_imports.Select(path => $"import \"{path}\";\n"))}{message}", ProtoNames.Join(package, name));
    }

    private static string ScalarOf(Schema schema) => schema.Type switch
    {
        SchemaType.Int8 or SchemaType.Int16 => "int32",
        SchemaType.Float32 => "float",
        SchemaType.Float64 => "double",
        SchemaType.Boolean => "bool",
        < SchemaType.Array when schema.Logical == LogicalKind.None => ConfluentNames.TypeName(schema),
        _ => throw new DataException($"Protobuf cannot hold a {SchemaRules.NameOf(schema)} as a whole value, a map key or the item of an array or map. "
            + "Wrap it in a struct."),
    };

    private static string WrapperOf(Schema schema) => CultureInfo.InvariantCulture.TextInfo.ToTitleCase(ScalarOf(schema)) + "Value";

    private (string Package, string Name) NameOf(Schema schema) =>
        schema.Name is null ? ("", $"{ConfluentNames.DefaultName}{++_unnamed}") : options.Split(schema.Name);

    private string MessageOf(string name, Schema schema)
    {
        var members = schema.Fields.SelectMany(field => ConfluentNames.IsProtobufOneof(field.Schema) ? field.Schema.Fields : [field]);
        var scope = new Scope([.. members.Select(TagOf).OfType<int>()]);
        var body = new StringBuilder();
        foreach (var field in schema.Fields)
        {
            if (!ConfluentNames.IsProtobufOneof(field.Schema))
            {
                body.Append(FieldOf(field, scope, isInOneof: false));
                continue;
            }
            var oneof = options.ValidNameOf(field.Schema.Name![ConfluentNames.ProtobufUnionPrefix.Length..]);
            body.Append("oneof ").Append(oneof).Append(" {\n")
                .AppendJoin("", field.Schema.Fields.Select(one => FieldOf(one, scope, isInOneof: true))).Append("}\n");
        }
        return $"message {name} {{\n{body}{scope.Nested}}}\n";
    }

    private static int? TagOf(SchemaField field) =>
        int.TryParse(field.Schema.Parameter(ConfluentNames.ProtobufTag), CultureInfo.InvariantCulture, out var tag) ? tag : null;

    private string FieldOf(SchemaField field, Scope scope, bool isInOneof)
    {
        var schema = field.Schema;
        var item = schema.Type is SchemaType.Array or SchemaType.Map
            ? schema.ValueSchema ?? throw new DataException($"The field '{field.Name}' has no schema for its members, which Protobuf requires.")
            : schema;
        var isNullableScalar = schema is { IsOptional: true, Type: < SchemaType.Array, Logical: LogicalKind.None } && !isInOneof;
        var type = schema.Type switch
        {
            SchemaType.Array => $"repeated {TypeOf(item, scope)}",
            SchemaType.Map => $"map<{ScalarOf(schema.KeySchema ?? Schema.String)}, {TypeOf(item, scope)}>",
            _ when isNullableScalar && usesWrappers => Imported($"{WellKnownPackage}.{WrapperOf(schema)}", "google/protobuf/wrappers.proto"),
            _ when isNullableScalar && usesOptional => $"optional {ScalarOf(schema)}",
            _ => TypeOf(schema, scope),
        };
        return $"{type} {options.ValidNameOf(field.Name)} = {TagOf(field) ?? scope.NextNumber()}{MetaOf(item)};\n";
    }

    private string TypeOf(Schema schema, Scope scope) => schema.Logical switch
    {
        LogicalKind.Decimal => Imported(ProtobufLogicalTypes.Decimal, "confluent/type/decimal.proto"),
        LogicalKind.Date => Imported(ProtobufLogicalTypes.Date, "google/type/date.proto"),
        LogicalKind.Time => Imported(ProtobufLogicalTypes.Time, "google/type/timeofday.proto"),
        LogicalKind.Timestamp => Imported(ProtobufLogicalTypes.Timestamp, "google/protobuf/timestamp.proto"),
        _ => schema.Type == SchemaType.Struct ? Nest(schema, scope) : ScalarOf(schema),
    };

    private string Imported(string type, string path)
    {
        _imports.Add(path);
        return type;
    }

    private string Nest(Schema schema, Scope scope)
    {
        var content = Schema.Struct(schema.Name, schema.Fields);
        if (scope.Names.TryGetValue(content, out var known))
            return known;
        var name = NameOf(schema).Name;
        // Names of different packages can end alike.
        while (scope.Names.ContainsValue(name))
            name += "_";
        scope.Nested.Append(MessageOf(name, schema));
        return scope.Names[content] = name;
    }

    private string MetaOf(Schema schema)
    {
        (string Name, object? Value)[] all = schema.Logical == LogicalKind.Decimal
            ? [("precision", schema.Precision), ("scale", SchemaRules.ScaleOf(schema))]
            : [(ConfluentNames.Type, schema.Type < SchemaType.Int32 ? ConfluentNames.TypeName(schema) : null)];
        var parameters = all.Where(parameter => parameter.Value is not null)
            .Select(parameter => $"{{ key: \"{parameter.Name}\", value: \"{parameter.Value}\" }}");
        return parameters.Any() ? $" [{Imported(ProtoMeta.Field, ProtoMeta.Path)} = {{ params: [{string.Join(", ", parameters)}] }}]" : "";
    }

    /// <summary>The field numbers and nested messages of one message.</summary>
    private sealed class Scope(HashSet<int> taken)
    {
        private int _last;

        public Dictionary<Schema, string> Names { get; } = [];

        public StringBuilder Nested { get; } = new();

        public int NextNumber()
        {
            _last++;
            while (taken.Contains(_last))
                _last++;
            return _last;
        }
    }
}
