using System.Reflection;
using System.Text.RegularExpressions;

namespace Platform.Cluster.Tests.Configuration;

/// <summary>A setting that nothing reads must not pretend: it is marked, and setting it is answered with a
/// warning.</summary>
public sealed partial class SettingsWithoutEffectTests
{
    [Fact]
    public void A_setting_that_is_read_is_not_marked_as_being_without_effect()
    {
        var read = NamesReadInSource();

        var marked = Fields().Where(field => field.Key.NoEffect is not null
            && read.Contains(field.Name)).Select(field => field.Name);

        Assert.Empty(marked);
    }

    [Fact]
    public void A_setting_that_nothing_reads_is_marked_as_being_without_effect()
    {
        var read = NamesReadInSource();
        // Whoever reads a setting reads its synonyms, too.
        var synonyms = BrokerConfigs.All.Concat(TopicConfigs.All).Concat(GroupConfigs.All.Where(key => key.NoEffect is null))
            .SelectMany(key => key.Synonyms).Select(synonym => synonym.Key).ToHashSet();

        var unread = Fields().Where(field => field.Key.NoEffect is null && !read.Contains(field.Name)
            && !synonyms.Contains(field.Key) && !IsLimitOfGroups(field.Key.Name)).Select(field => field.Name);

        Assert.Empty(unread);
    }

    // Such as group.consumer.min.session.timeout.ms, which GroupConfigCheck finds by the name of consumer.session.timeout.ms.
    private static bool IsLimitOfGroups(string name) =>
        LimitOfGroups().Match(name) is { Success: true } limit && GroupConfigs.Find(limit.Result("$1.$2")) is { NoEffect: null };

    private static IEnumerable<(string Name, ConfigKey Key)> Fields() =>
        from field in typeof(BrokerConfigs).GetFields(BindingFlags.Public | BindingFlags.Static)
        where field.FieldType.IsSubclassOf(typeof(ConfigKey))
        select (field.Name, (ConfigKey)field.GetValue(null)!);

    private static HashSet<string> NamesReadInSource()
    {
        return Directory.EnumerateFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(path => Reading().Matches(File.ReadAllText(path)))
            .Select(match => match.Groups[1].Value).ToHashSet(StringComparer.Ordinal);
    }

    [GeneratedRegex(@"^group\.(\w+)\.(?:min|max)\.(.+)$")]
    private static partial Regex LimitOfGroups();

    [GeneratedRegex(@"\bBrokerConfigs\.(\w+)")]
    private static partial Regex Reading();
}
