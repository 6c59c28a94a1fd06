#!/usr/bin/env bash
# usage: generate.sh SOURCE REST REGISTRY CONNECT SQL
# Generates C# clients with Kiota and NSwag from the documents at SOURCE, and runs them against another cluster.
set -euo pipefail
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 KIOTA_CLI_TELEMETRY_OPTOUT=true KIOTA_OFFLINE_ENABLED=true KIOTA_TUTORIAL_ENABLED=false

manual=$(realpath "$(dirname "$0")/../../../../docs/guides/http.md")

# Outside the repository, so that its build settings do not apply to generated code.
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cp -r "$(dirname "$0")/." "$folder"
cd "$folder"
dotnet tool restore

# The manual's commands and its sample run as they are written, and the commands run again for the other documents.
declare -A servers=([V1]=$1 [Topics]=$1 [Connect]=$4 [Sql]=$5)
for name in "${!servers[@]}"; do
  curl -fsS "${servers[$name]}/openapi/${name,,}.json" -o "${name,,}.json"
  grep -E '^dotnet (kiota|nswag) ' "$manual" | sed "s/topics/${name,,}/g; s/Topics/$name/g" >commands.sh
  bash -e commands.sh
done
# Each sample gets a scope of its own, and each queue worker a record.
queues=${manual%/*}/queues.md
grep '/parcels/values$' "$queues" | sed "s,http://localhost:8082,$2,; s,$, >/dev/null," >produce.sh
samples() { sed -n "/^\`\`\`csharp/,/^\`\`\`$/{s/^\`\`\`csharp/{ $2/; s/^\`\`\`$/}/; p}" "$1"; }
{
  samples "$manual" ''
  samples "$queues" 'System.Diagnostics.Process.Start("bash", "produce.sh").WaitForExit();'
} | sed "s,http://localhost:8082,$2," >Program.cs
echo 'await GeneratedClients.ServiceScenario.RunAsync(args[2], args[3]);' >>Program.cs
echo 'await GeneratedClients.Scenario.RunAllAsync(args);' >>Program.cs
dotnet build --output out --verbosity quiet
dotnet out/GeneratedClients.dll "${@:2}"
