using Platform.Dashboard.Actions;
using static Platform.Dashboard.Features.Onboarding.SampleTarget;

namespace Platform.Dashboard.Features.Onboarding;

/// <summary>Code that uses a topic through the REST proxy.</summary>
internal static class HttpSamples
{
    public static IEnumerable<CodeBlock> Curl(SampleTarget target)
    {
        var topic = $"{target.RestProxy}/v3/topics/{Uri.EscapeDataString(target.Topic)}";
        if (target.Application.Produces)
        {
            yield return new("Produce a record", $"""
                {CurlOf(target)} \
                  -H 'Content-Type: application/json' -d {ShellWord.Quote(target.Value)} \
                  {ShellWord.Quote($"{topic}/values")}
                """);
        }
        if (target.Application.Consumes)
            yield return new("Read records", $"{CurlOf(target)} {ShellWord.Quote($"{topic}/records")}");
    }

    public static IEnumerable<CodeBlock> GeneratedClient(SampleTarget target)
    {
        yield return new("Generate the types", $"""
            {CurlOf(target)} -O {ShellWord.Quote($"{target.RestProxy}/openapi/http.json")}
            npm install openapi-fetch openapi-typescript tsx @types/node
            npx openapi-typescript http.json -o api.d.ts
            """);
        var user = $"`${{process.env.{IdVariable}}}:${{process.env.{SecretVariable}}}`";
        var login = target.NeedsLogin ? $"\n  headers: {{ Authorization: \"Basic \" + btoa({user}) }}," : "";
        var code = $$"""
            import createClient from "openapi-fetch";
            import type { paths } from "./api";

            const client = createClient<paths>({
              baseUrl: {{Literal(target.RestProxy)}},{{login}}
            });
            const params = { path: { topicName: {{Literal(target.Topic)}} } };
            """;
        if (target.Application.Produces)
        {
            code += $$"""


                const body = { value: { data: JSON.parse({{Literal(target.Value)}}) } };
                const sent = await client.POST("/v3/topics/{topicName}/records", { params, body });
                if (sent.error) throw new Error(sent.error.message);
                console.log("produced at offset", sent.data.offset);
                """;
        }
        if (target.Application.Consumes)
        {
            code += """


                const page = await client.GET("/v3/topics/{topicName}/records", { params });
                if (page.error) throw new Error(page.error.message);
                for (const record of page.data.data) console.log("consumed", record.value?.data);
                """;
        }
        yield return new("app.mts", code);
        yield return new("Run it", $"{(target.ProxyNeedsCa ? $"NODE_EXTRA_CA_CERTS={CaFile} " : "")}npx tsx app.mts");
    }

    private static string CurlOf(SampleTarget target) => "curl"
        + (target.ProxyNeedsCa ? $" --cacert {CaFile}" : "")
        + (target.NeedsLogin ? $" -u \"${IdVariable}:${SecretVariable}\"" : "");
}
