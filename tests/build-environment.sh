# shellcheck shell=bash
# Runtime settings that make the SDK's own processes faster. They end before profile-guided compilation pays off.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0

# The compiler allocates heavily, so it gets a young generation of 256 MB. The tests must not inherit that.
build() { DOTNET_gcConcurrent=0 DOTNET_GCDynamicAdaptationMode=0 DOTNET_GCgen0size=10000000 dotnet build -v q "$@"; }
