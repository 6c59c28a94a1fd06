using System.IO.Hashing;
using System.Text;

namespace Platform.Streams.Topologies;

/// <summary>The steps of an application, and the names of its stores and internal topics.</summary>
internal sealed class TopologyPlan(string applicationId)
{
    private const int MaxLineageLength = 48;

    private readonly List<Step> _steps = [];
    private readonly HashSet<string> _names = [];
    private IReadOnlyList<Subtopology>? _subtopologies;

    public string ApplicationId => applicationId;

    public IReadOnlyList<Step> Steps => _steps;

    /// <summary>The topics that each instance copies completely.</summary>
    public HashSet<string> GlobalTopics { get; } = [];

    /// <summary>The first use ends the building of the plan.</summary>
    public IReadOnlyList<Subtopology> Subtopologies => _subtopologies ??= Split();

    public TStep Add<TStep>(TStep step) where TStep : Step
    {
        if (_subtopologies is not null)
            throw new InvalidOperationException("The topology is already in use. Add all steps before you describe or run it.");
        if (step.Parents.Any(parent => !_steps.Contains(parent)))
            throw new ArgumentException("The streams, tables and stores of one step must belong to the same topology.");
        _steps.Add(step);
        return step;
    }

    /// <summary>Derives a name that stays the same when stateless steps, or steps on other topics, are added.</summary>
    public string NewName(string kind, params Step[] inputs)
    {
        var lineage = string.Join('-', inputs.Select(static input => input.Lineage).Distinct());
        if (lineage.Length > MaxLineageLength)
            lineage = Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(lineage)));
        var name = $"{kind}-{lineage}";
        for (var number = 2; !_names.Add(name); number++)
            name = $"{kind}-{lineage}-{number}";
        return name;
    }

    public bool TryReserveName(string name) => _names.Add(name);

    public string ChangelogOf(string stateName) => $"{applicationId}-{stateName}-changelog";

    public TopicUse RepartitionTopic(string name, int? partitions = null) =>
        new($"{applicationId}-{name}-repartition") { IsInternal = true, Partitions = partitions, StartsAtEarliest = true };

    public Subtopology SubtopologyOf(string stateName) => Subtopologies.FirstOrDefault(subtopology => subtopology.StateNames.Contains(stateName))
        ?? throw new ArgumentException($"The store {stateName} belongs to another topology.");

    /// <summary>Whether the input of a subtopology can reach a store, also through a repartition topic.</summary>
    public bool FeedsState(Subtopology subtopology) => subtopology.StateNames.Count > 0
        || (subtopology.Sinks.Any(static sink => sink.IsInternal)
            && Subtopologies.Any(static other => other.StateNames.Count > 0));

    /// <inheritdoc cref="Subtopology.ReliesOnPartitioningOf"/>
    public bool ReliesOnPartitioningOf(string topic) => Subtopologies.Any(part => part.ReliesOnPartitioningOf(topic));

    public string Describe()
    {
        var text = new StringBuilder();
        foreach (var subtopology in Subtopologies)
        {
            text.Append("Subtopology ").Append(subtopology.Id).Append('\n');
            var numbers = subtopology.Steps.Index().ToDictionary(static step => step.Item, static step => step.Index + 1);
            foreach (var (step, number) in numbers)
            {
                text.Append("  ").Append(number).Append(". ").Append(step.Description);
                if (step.Parents.Count > 0)
                    text.Append(" <- ").AppendJoin(", ", step.Parents.Select(parent => numbers[parent]));
                if (step.StateName is not null)
                    text.Append(" (store ").Append(step.StateName).Append(')');
                text.Append('\n');
            }
        }
        foreach (var topic in GlobalTopics)
            text.Append("Global table ").Append(topic).Append('\n');
        return text.ToString();
    }

    // Steps that read the same topic share a subtopology, because a group has one position for each partition.
    private List<Subtopology> Split()
    {
        var components = new List<List<Step>>();
        foreach (var step in _steps)
        {
            var connected = components.FindAll(component => component.Exists(
                other => step.Parents.Contains(other) || (step.Source is not null && step.Source.Name == other.Source?.Name)));
            if (connected.Count == 0)
            {
                components.Add([step]);
                continue;
            }
            foreach (var other in connected.Skip(1))
            {
                connected[0].AddRange(other);
                components.Remove(other);
            }
            connected[0].Add(step);
        }
        return [.. components.Where(static steps => steps.Exists(static step => step.Source is not null))
            .Select((steps, index) => new Subtopology($"{index}", [.. steps.OrderBy(_steps.IndexOf)]))];
    }
}
