namespace Platform.Serialization.Tests.RoundTrips;

/// <summary>Generates the text of one schema.</summary>
internal sealed class RandomSchemas(Random random)
{
    private const int MaxDepth = 3;

    private static readonly string[] AvroPrimitives = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];

    private static readonly string[] AvroLogicalTypes =
    [
        "int date", "int time-millis", "long time-micros", "long timestamp-millis", "long timestamp-micros", "long timestamp-nanos",
        "long local-timestamp-millis", "long local-timestamp-nanos", "string uuid",
    ];

    private static readonly string[] ProtobufKeys =
        ["int32", "int64", "uint32", "uint64", "sint32", "sint64", "fixed32", "fixed64", "sfixed32", "sfixed64", "bool", "string"];

    private static readonly string[] ProtobufTypes = [.. ProtobufKeys, "float", "double", "bytes", "Color", "M0", "M1"];

    private int _names;

    public string Avro() => AvroRecord(depth: 0);

    public string Protobuf()
    {
        var isProto3 = random.Next(2) == 0;
        return $$"""
            syntax = "proto{{(isProto3 ? 3 : 2)}}";
            message M0 { {{ProtobufFields(isProto3)}} }
            message M1 { {{ProtobufFields(isProto3)}} }
            enum Color { RED = 0; GREEN = 7; BLUE = -1; }
            """;
    }

    public string Json(int depth = 0) => random.Next(depth >= MaxDepth ? 4 : 8) switch
    {
        0 => """{"type":"string"}""",
        1 => """{"type":"integer"}""",
        2 => """{"type":"number"}""",
        3 => """{"type":["boolean","null"]}""",
        4 => $$"""{"type":"array","items":{{Json(depth + 1)}}}""",
        5 => $$"""{"type":"object","additionalProperties":{{Json(depth + 1)}}}""",
        _ => $$$"""{"type":"object","required":["a"],"properties":{"a":{{{Json(depth + 1)}}},"b":{{{Json(depth + 1)}}}}}""",
    };

    private string AvroRecord(int depth)
    {
        var name = $"R{_names++}";
        // Few field names, so that the records of a union often have the same ones.
        var fields = Enumerable.Range(0, random.Next(1, 4)).Select(index => $$"""{"name":"f{{index}}","type":{{AvroField(name, depth)}}}""");
        return $$"""{"type":"record","name":"{{name}}","fields":[{{string.Join(',', fields)}}]}""";
    }

    private string AvroField(string record, int depth) => random.Next(10) switch
    {
        0 => $"""["null","{record}"]""",
        < 4 => AvroUnion(depth),
        _ => AvroType(depth + 1).Text,
    };

    private string AvroUnion(int depth)
    {
        var branches = Enumerable.Range(0, random.Next(1, 5)).Select(_ => AvroType(depth + 1)).DistinctBy(type => type.Branch);
        return $"[{string.Join(',', branches.Select(type => type.Text))}]";
    }

    /// <summary>Returns a type other than a union, with a name that a union may contain only once.</summary>
    private (string Branch, string Text) AvroType(int depth)
    {
        var name = $"N{_names++}";
        var primitive = Pick(AvroPrimitives);
        var logical = Pick(AvroLogicalTypes).Split(' ');
        return random.Next(depth >= MaxDepth ? 8 : 12) switch
        {
            < 3 => (primitive, $"\"{primitive}\""),
            3 => (logical[0], $$"""{"type":"{{logical[0]}}","logicalType":"{{logical[1]}}"}"""),
            4 => ("bytes", $$"""{"type":"bytes","logicalType":"decimal","precision":{{random.Next(3, 60)}},"scale":{{random.Next(4)}}}"""),
            5 => (name, $$"""{"type":"fixed","name":"{{name}}","size":4,"logicalType":"decimal","precision":9,"scale":2}"""),
            6 => (name, $$"""{"type":"fixed","name":"{{name}}","size":{{random.Next(1, 4)}}}"""),
            7 => (name, $$"""{"type":"enum","name":"{{name}}","symbols":["A","a","NaN"]}"""),
            8 => ("array", $$"""{"type":"array","items":{{AvroType(depth + 1).Text}}}"""),
            9 => ("map", $$"""{"type":"map","values":{{AvroType(depth + 1).Text}}}"""),
            _ => (name, AvroRecord(depth)),
        };
    }

    private string ProtobufFields(bool isProto3)
    {
        var number = 0;
        string Field(string label, string type) => $"{label} {type} field_{_names++} = {number += random.Next(1, 200)};";

        // Some messages are wide enough to be stored sparsely.
        return string.Join(' ', Enumerable.Range(0, random.Next(20) == 0 ? 50 : random.Next(1, 6)).Select(_ => random.Next(6) switch
        {
            0 => Field("repeated", Pick(ProtobufTypes[..^2])),
            1 => Field("", $"map<{Pick(ProtobufKeys)}, {Pick(ProtobufTypes[..^2])}>"),
            2 => $"oneof choice_{_names++} {{ {Field("", Pick(ProtobufTypes))} {Field("", Pick(ProtobufTypes))} }}",
            3 when number < 300 => Field("repeated", "M1"),
            _ => Field(isProto3 ? "" : "optional", Pick(ProtobufTypes)),
        }));
    }

    private string Pick(string[] choices) => choices[random.Next(choices.Length)];
}
