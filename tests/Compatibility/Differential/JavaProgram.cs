namespace Platform.Compatibility.Differential;

/// <summary>The Java sources in one folder of <c>clients/java</c>, compiled against Apache Kafka's jars.</summary>
public sealed class JavaProgram : IDisposable
{
    private JavaProgram()
    {
    }

    /// <summary>The directory of the class files.</summary>
    public string Classes { get; } = Directory.CreateTempSubdirectory("platform-java-").FullName;

    /// <summary>The JVM option that adds the classes to Apache Kafka's jars.</summary>
    public string[] ClassPathOption => ["-cp", Classes + Path.PathSeparator + JavaTool.ClassPath];

    /// <summary>Compiles every source file in <c>clients/java/(folder)</c>.</summary>
    public static async Task<JavaProgram> CompileAsync(string folder)
    {
        var program = new JavaProgram();
        var sources = Directory.GetFiles(ClientScript.PathOf("java", folder), "*.java");
        string[] arguments =
            [.. JavaTool.QuickStartOptions.Select(option => "-J" + option), "-proc:none", "-cp", JavaTool.ClassPath!, "-d", program.Classes, .. sources];
        await ClientScript.RunAsync("javac", arguments, input: null);
        return program;
    }

    /// <summary>Starts a main class, for a test that reads its output and writes to its input while it runs.</summary>
    public TestProcess Start(string mainClass, params string[] arguments) => CommandOf(mainClass, arguments).Start();

    /// <summary>Runs a main class, which must exit with code 0, and returns the lines of its standard output.</summary>
    public async Task<string[]> RunAsync(string mainClass, params string[] arguments) =>
        (await CommandOf(mainClass, arguments).SucceedAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public TestCommand CommandOf(string mainClass, string[] arguments) =>
        JavaTool.Java([JavaTool.LogLevel("off"), .. ClassPathOption, mainClass, .. arguments]);

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(Classes, recursive: true);
}
