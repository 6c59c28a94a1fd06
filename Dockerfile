# One image, one binary. A container's command or its variables select its role (docs/operations/container-image.md).
# The SDK runs on the builder's architecture and compiles for the target: docker buildx build --platform linux/amd64,linux/arm64 .
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
# A replacement must have the ASP.NET Core runtime and apt-get.
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/aspnet:11.0

FROM --platform=$BUILDPLATFORM $SDK_IMAGE AS build
ARG TARGETARCH
WORKDIR /source
COPY . .
ENV CustomAfterMicrosoftCommonTargets=/source/deploy/notices/Notices.targets
RUN dotnet publish src/Platform -c Release -r "linux-$(echo "${TARGETARCH:-$(dpkg --print-architecture)}" | sed s/amd64/x64/)" -o /app

FROM $RUNTIME_IMAGE
# Health checks use curl, nc and wget.
RUN apt-get update && apt-get install -y --no-install-recommends curl libgssapi-krb5-2 libzstd1 netcat-openbsd wget && rm -rf /var/lib/apt/lists/*
COPY --from=build /app /opt/platform
# A new named volume takes the owner of its mount point. The compose files use the first two, and `platform dev` uses /data.
RUN ln -s /opt/platform/platform /usr/local/bin/platform && install -d -o 1654 -g 1654 /var/lib/platform /certificates /data
COPY deploy/image/install.sh /tmp/install.sh
RUN sh /tmp/install.sh && rm /tmp/install.sh
# The user "app" of the .NET images. Kubernetes can verify runAsNonRoot only for a number.
USER 1654:1654
EXPOSE 9092 9093 8080 8081 8082 8083 8088
# Without a command, it takes the role that the variables describe, or else runs `dev`.
ENTRYPOINT ["platform", "container"]
