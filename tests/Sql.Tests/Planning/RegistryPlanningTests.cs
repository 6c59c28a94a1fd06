using Platform.Serialization.Registry;
using Platform.Sql.Planning;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Tests.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Planning;

public sealed class RegistryPlanningTests : IDisposable
{
    private const string Person = """{"type":"record","name":"Person","fields":[{"name":"name","type":"string"}]}""";
    private const string People = "CREATE STREAM people (id INT KEY, `name` STRING) WITH (KAFKA_TOPIC='people', FORMAT='AVRO', PARTITIONS=1);";

    private readonly FakeRegistry _registry = new();
    private readonly LocalSqlService _sql;

    public RegistryPlanningTests() => _sql = new(_registry.Client);

    public void Dispose() => _registry.Dispose();

    [Fact]
    public async Task Missing_columns_are_inferred_and_the_subject_is_left_alone()
    {
        _registry.Register("people-value", new(Person, "AVRO", []));
        var plan = await _sql.ExecuteAsync("CREATE STREAM people (id INT KEY) WITH (KAFKA_TOPIC='people', VALUE_FORMAT='AVRO', PARTITIONS=1);");

        Assert.Equal("`ID` INTEGER KEY, `NAME` STRING", ColumnText.Of(plan!.Change!.Source!.Columns));
        Assert.Empty(plan.SchemasToRegister);
    }

    [Fact]
    public async Task Subjects_are_registered_and_deleted_with_the_topic()
    {
        var created = await _sql.ExecuteAsync(People);
        var dropped = await _sql.ExecuteAsync("DROP STREAM people DELETE TOPIC;");

        Assert.Equal(["people-key", "people-value"], created!.SchemasToRegister.Select(schema => schema.Subject));
        Assert.Equal(["people-key", "people-value"], dropped!.SubjectsToDelete);
    }

    [Fact]
    public async Task Incompatible_sink_is_rejected_before_its_query_starts()
    {
        await _sql.ExecuteAsync(People);
        _registry.Register("COPY-value", new(Person, "AVRO", []));
        _registry.RejectsChanges = true;

        var error = await Assert.ThrowsAsync<SqlException>(() => _sql.ExecuteAsync("CREATE STREAM copy AS SELECT * FROM people;"));
        Assert.Contains("incompatible with the subject 'COPY-value'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Result_that_does_not_fit_the_chosen_schema_is_logged_and_dropped()
    {
        _registry.Register("person", new(Person, "AVRO", []), id: 70);
        await _sql.ExecuteAsync(People + """
            CREATE STREAM copy WITH (VALUE_SCHEMA_ID=70) AS SELECT * FROM people;
            INSERT INTO people VALUES (1, NULL);
            INSERT INTO people VALUES (2, 'bob');
            """);

        Assert.Single(_sql.RecordsOf("COPY"));
        Assert.Equal(ProcessingErrorKind.Serialization, Assert.Single(_sql.Errors).Kind);
        await Assert.ThrowsAsync<SqlException>(() => _sql.ExecuteAsync("CREATE STREAM other WITH (VALUE_SCHEMA_ID=70) AS SELECT id, 1 AS n FROM people;"));
    }

    [Fact]
    public async Task Keys_with_schema_ids_are_repartitioned_on_both_sides_without_new_subjects()
    {
        await _sql.ExecuteAsync(People + """
            CREATE TABLE ages (id INT PRIMARY KEY, age INT) WITH (KAFKA_TOPIC='ages', FORMAT='JSON_SR', PARTITIONS=1);
            CREATE STREAM joined AS SELECT p.id, age FROM people p JOIN ages a ON p.id = a.id;
            INSERT INTO ages VALUES (1, 30);
            INSERT INTO people VALUES (1, 'ann');
            """);

        Assert.Equal([1, 30], Assert.Single((await _sql.SelectAsync("SELECT * FROM joined;")).Rows).Columns);
        Assert.Equal(3, _sql.TopologyOf("JOINED").Plan.Subtopologies.Count);
        Assert.Null(_registry.Latest(_sql.TopologyOf("JOINED").Plan.Subtopologies.SelectMany(part => part.Sinks).First(sink => sink.IsInternal).Name + "-key"));
    }

    [Fact]
    public async Task Missing_schema_and_failing_registry_have_different_errors()
    {
        const string Inferred = "CREATE STREAM s WITH (KAFKA_TOPIC='s', VALUE_FORMAT='AVRO', PARTITIONS=1);";
        var missing = await Assert.ThrowsAsync<SqlException>(() => _sql.ExecuteAsync(Inferred));
        _registry.IsDown = true;
        var failing = await Assert.ThrowsAsync<SqlException>(() => _sql.ExecuteAsync(Inferred));

        Assert.Contains("no subject 's-value'", missing.Message, StringComparison.Ordinal);
        Assert.IsType<RegistryException>(failing.InnerException);
    }
}
