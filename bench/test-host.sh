#!/bin/bash
# Measures the first and the second start of Platform.Testing.Host in new processes, from its package.
#   bench/test-host.sh [--starts 9] [--packages DIR]
# --packages names a directory with packages that were built before.
set -euo pipefail
cd "$(dirname "$0")/.."

source bench/shared/broker.sh starts=9 packages= -- "$@"
if [ -z "$packages" ]; then
    packages=$work/packages
    for project in Testing.Host Serialization Client Protocol; do
        dotnet pack "src/$project" -c Release -o "$packages" -v q --nologo
    done
fi

# The application has its own package directory, because NuGet would reuse an earlier build with the same version.
cat >"$work/start.csproj" <<XML
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <RestoreSources>$(realpath "$packages");${NUGET_PACKAGES:-$HOME/.nuget/packages}</RestoreSources>
    <RestorePackagesPath>$work/.restored</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Platform.Testing.Host" Version="*" />
  </ItemGroup>
</Project>
XML
cat >"$work/Program.cs" <<'CSHARP'
for (var start = 0; start < 2; start++)
{
    var elapsed = System.Diagnostics.Stopwatch.StartNew();
    await using var host = await Platform.Testing.Host.PlatformTestHost.StartAsync();
    System.Console.WriteLine($"{start} {elapsed.ElapsedMilliseconds}");
}
CSHARP
dotnet build "$work" -c Release -o "$work/bin" -v q --nologo --disable-build-servers >&2

for _ in $(seq "$starts"); do
    dotnet "$work/bin/start.dll"
done >"$work/times"
median() { awk -v start="$1" '$1 == start { print $2 }' "$work/times" | sort -n | sed -n "$(((starts + 1) / 2))p"; }
echo "first start in a process: $(median 0) ms; second start: $(median 1) ms"
