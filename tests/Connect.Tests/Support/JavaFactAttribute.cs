namespace Platform.Connect.Tests.Support;

/// <summary>A test that is skipped unless <c>KAFKA_HOME</c> names Apache Kafka.</summary>
public sealed class JavaFactAttribute : FactAttribute
{
    public JavaFactAttribute() => Skip = Environment.GetEnvironmentVariable("KAFKA_HOME") is null or "" ? "KAFKA_HOME is not set" : null;
}
