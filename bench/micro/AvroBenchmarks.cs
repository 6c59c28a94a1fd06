using System.Text.Json;
using Avro;
using Avro.Generic;
using Avro.IO;
using BenchmarkDotNet.Attributes;
using Platform.Serialization.Codecs;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;

namespace Platform.Micro;

/// <summary>Decoding one Avro order into typed values, next to both generic readers of Apache.Avro.</summary>
[MemoryDiagnoser]
public class AvroBenchmarks : IDisposable
{
    private const string OrderSchema = """
        {"type":"record","name":"Order","fields":[
          {"name":"id","type":"long"},
          {"name":"customer","type":"string"},
          {"name":"status","type":{"type":"enum","name":"Status","symbols":["NEW","PAID","SHIPPED"]}},
          {"name":"placed","type":{"type":"long","logicalType":"timestamp-millis"}},
          {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}},
          {"name":"note","type":["null","string"]},
          {"name":"labels","type":{"type":"map","values":"string"}},
          {"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[
            {"name":"sku","type":"string"},{"name":"quantity","type":"int"},{"name":"weight","type":"double"}]}}}]}
        """;

    private const string Order = """
        {"id":1234567890123,"customer":"customer-4711","status":"PAID","placed":"2026-01-31T08:30:15.250Z","total":1234.50,
         "note":"Leave it at the door","labels":{"channel":"web","region":"eu"},
         "items":[{"sku":"A-1001","quantity":2,"weight":0.25},{"sku":"B-2002","quantity":1,"weight":1.5},{"sku":"C-3003","quantity":12,"weight":3}]}
        """;

    private readonly SchemaCodec _codec = SchemaCodec.Parse("AVRO", OrderSchema);
    private readonly byte[] _bytes;
    private readonly MemoryStream _stream;
    private readonly BinaryDecoder _decoder;
    private readonly GenericReader<GenericRecord> _generic;
    private readonly GenericDatumReader<GenericRecord> _preresolved;

    public AvroBenchmarks()
    {
        _bytes = _codec.FromJson(JsonElement.Parse(Order), JsonStyle.Plain);
        _stream = new MemoryStream(_bytes);
        _decoder = new BinaryDecoder(_stream);
        var schema = Schema.Parse(OrderSchema);
        _generic = new GenericReader<GenericRecord>(schema, schema);
        _preresolved = new GenericDatumReader<GenericRecord>(schema, schema);
    }

    [Benchmark(Baseline = true)]
    public Value Platform() => _codec.Read(_bytes);

    /// <summary>The reader that Confluent's deserializer uses.</summary>
    [Benchmark]
    public GenericRecord ApacheGenericReader()
    {
        _stream.Position = 0;
        return _generic.Read(null!, _decoder);
    }

    [Benchmark]
    public GenericRecord ApacheGenericDatumReader()
    {
        _stream.Position = 0;
        return _preresolved.Read(null!, _decoder);
    }

    public void Dispose()
    {
        _stream.Dispose();
        GC.SuppressFinalize(this);
    }
}
