var builder = DistributedApplication.CreateBuilder(args);

// With Platform installed, AddExecutable("platform", "platform", ".") replaces the project.
var platform = builder.AddProject<Projects.Platform>("platform")
    .WithEndpoint(name: "kafka", scheme: "tcp")
    .WithHttpEndpoint(name: "registry")
    .WithHttpEndpoint(name: "rest")
    .WithHttpEndpoint(name: "dashboard")
    .WithHttpHealthCheck("/health/ready", endpointName: "rest");
platform.WithArgs("dev", "--data-dir", builder.Configuration["DataDir"] ?? Path.Combine(builder.AppHostDirectory, "data"));
foreach (var name in (string[])["kafka", "registry", "rest", "dashboard"])
    platform.WithArgs($"--{name}-port", platform.GetEndpoint(name).Property(EndpointProperty.TargetPort));

builder.AddProject<Projects.Service>("orders")
    .WithHttpEndpoint(port: builder.Configuration["OrdersPort"] is { } port ? int.Parse(port) : 5080)
    .WithEnvironment("Kafka__BootstrapServers", platform.GetEndpoint("kafka").Property(EndpointProperty.HostAndPort))
    .WithEnvironment("Kafka__SchemaRegistry__Url", platform.GetEndpoint("registry"))
    .WaitFor(platform);

builder.Build().Run();
