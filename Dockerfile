# One image, one binary; the command of each container names its role.
# The SDK runs on the builder's architecture and compiles for the target: docker buildx build --platform linux/amd64,linux/arm64 .
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0 AS build
ARG TARGETARCH
WORKDIR /source
COPY . .
RUN dotnet publish src/Platform -c Release -r "linux-$(echo "${TARGETARCH:-$(dpkg --print-architecture)}" | sed s/amd64/x64/)" -o /app

FROM mcr.microsoft.com/dotnet/aspnet:10.0
RUN apt-get update && apt-get install -y --no-install-recommends curl libgssapi-krb5-2 libzstd1 && rm -rf /var/lib/apt/lists/*
COPY --from=build /app /opt/platform
RUN ln -s /opt/platform/platform /usr/local/bin/platform && mkdir -p /var/lib/platform
EXPOSE 9092 9093 8080 8081 8082 8083 8088
ENTRYPOINT ["platform"]
# A published port arrives at the address of the container, not at its loopback.
CMD ["dev", "--host", "0.0.0.0"]
