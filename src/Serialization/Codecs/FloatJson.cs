namespace Platform.Serialization.Codecs;

/// <summary>JSON has no NaN and no infinity: both languages write them as text.</summary>
internal static class FloatJson
{
    public static void WriteFloat(this Utf8JsonWriter to, float value)
    {
        if (float.IsFinite(value))
            to.WriteNumberValue(value);
        else
            to.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
    }

    public static void WriteFloat(this Utf8JsonWriter to, double value)
    {
        if (double.IsFinite(value))
            to.WriteNumberValue(value);
        else
            to.WriteStringValue(value.ToString(CultureInfo.InvariantCulture));
    }
}
