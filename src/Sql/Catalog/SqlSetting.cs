namespace Platform.Sql.Catalog;

/// <summary>The declaration of a property that SET and requests accept.</summary>
internal sealed record SqlSetting(string Name, string Default, string Description)
{
    /// <summary>Describes the valid values, as the end of the sentence "It must be ...".</summary>
    public string Expected { get; private init; } = "text";

    /// <summary>Returns the canonical form of a value, or null if the value is invalid.</summary>
    public Func<string, string?> Normalize { get; private init; } = value => value;

    /// <summary>Whether only the server's configuration may change it.</summary>
    public bool IsServerOnly { get; init; }

    /// <summary>Whether it is accepted only so that ksqlDB's scripts run. Setting it causes a warning.</summary>
    public bool HasNoEffect { get; init; }

    public SqlSetting OneOf(params IReadOnlyList<string> choices) => this with
    {
        Expected = $"one of {string.Join(", ", choices)}",
        Normalize = value => choices.FirstOrDefault(choice => choice.Equals(value.Trim(), StringComparison.OrdinalIgnoreCase)),
    };

    public SqlSetting Boolean() => OneOf("true", "false");

    public SqlSetting Between(long min, long max) => this with
    {
        Expected = string.Create(CultureInfo.InvariantCulture, $"a whole number from {min} to {max}"),
        Normalize = value => long.TryParse(value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number.ToString(CultureInfo.InvariantCulture)
            : null,
    };

    public SqlSetting PartOfTopicName() => this with
    {
        Expected = "text with only ASCII letters, digits, '.', '_' and '-'",
        Normalize = value => value.All(IsTopicCharacter) ? value : null,
    };

    public static bool IsTopicCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-';
}
