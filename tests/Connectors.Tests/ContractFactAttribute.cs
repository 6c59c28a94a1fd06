namespace Platform.Connectors.Tests;

/// <summary>A test that is skipped without <see cref="ConnectContract"/>.</summary>
public sealed class ContractFactAttribute : FactAttribute
{
    public ContractFactAttribute() => Skip = ConnectContract.SkipReason;
}

/// <summary>A theory that is skipped without <see cref="ConnectContract"/>.</summary>
public sealed class ContractTheoryAttribute : TheoryAttribute
{
    public ContractTheoryAttribute() => Skip = ConnectContract.SkipReason;
}
