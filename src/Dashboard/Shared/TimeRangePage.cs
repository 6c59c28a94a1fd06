using Microsoft.AspNetCore.Components;
using Platform.Dashboard.History;

namespace Platform.Dashboard.Shared;

/// <summary>A page, or a part of one, that follows the time range in the URL.</summary>
public abstract class TimeRangePage : LivePage
{
    /// <summary>The range in the URL; null if it has none.</summary>
    private protected TimeRange? ChosenRange => TimeRange.Parse(PresetText, FromText, ToText);

    private protected bool HasInvalidRange => ChosenRange is null && $"{PresetText}{FromText}{ToText}".Length > 0;

    [SupplyParameterFromQuery(Name = "range")]
    private string? PresetText { get; set; }

    [SupplyParameterFromQuery(Name = "from")]
    private string? FromText { get; set; }

    [SupplyParameterFromQuery(Name = "to")]
    private string? ToText { get; set; }

    /// <summary>A link that keeps the chosen range.</summary>
    private protected string WithRange(string url) => ChosenRange?.AddTo(url) ?? url;
}
