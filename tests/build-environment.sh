# shellcheck shell=bash
# Runtime settings that make the SDK's own processes faster. They end before profile-guided compilation pays off.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0
export DOTNET_TC_CallCountThreshold=2000

build() { dotnet build -v q "$@"; }
