namespace Platform.Api.Http;

/// <summary>The HTTP interfaces; each has its own media types, and the registry and Connect have their own ports.</summary>
internal enum Surface
{
    Registry,
    RestV2,
    RestV3,
    Connect,
    Sql,
}

/// <summary>Put on a listener's connections: which surfaces they may reach.</summary>
internal sealed record SurfacePort(bool ServesRegistry, bool ServesRest)
{
    public bool Serves(Surface surface) => surface == Surface.Registry ? ServesRegistry : ServesRest;
}

/// <summary>Put on an endpoint: the surface that it belongs to, and how that reads and writes JSON.</summary>
internal sealed record SurfaceMetadata(Surface Surface, JsonSerializerOptions Json);

/// <summary>Put on an endpoint that answers in media types of its own besides those of its surface.</summary>
internal sealed record OwnMediaTypes(params string[] Types);

/// <summary>
/// Put on an endpoint whose GET is more than a question: it moves a consumer on, or streams without an end. HEAD is refused there.
/// </summary>
internal sealed record RefusesHead;
