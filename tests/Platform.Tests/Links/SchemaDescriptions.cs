using Platform.Connectors.Links;
using Platform.Operations.Copying;

namespace Platform.Tests.Links;

/// <summary>The descriptions of a comparison's differences, by whether they block a promotion.</summary>
internal static class SchemaDescriptions
{
    extension(SchemaComparison result)
    {
        public List<string> Conflicts => Select(result, Blocks.AnyPromotion);

        public List<string> Divergences => Select(result, Blocks.Nothing);
    }

    private static List<string> Select(SchemaComparison result, Blocks blocks) =>
        [.. result.Differences.Where(one => one.Blocks == blocks).Select(one => one.Description)];
}
