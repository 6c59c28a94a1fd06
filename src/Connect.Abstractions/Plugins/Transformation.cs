namespace Platform.Connect;

/// <summary>A single message transformation (SMT).</summary>
public abstract class Transformation : Plugin
{
    /// <summary>Reads the configs. The worker also calls it to validate them.</summary>
    /// <exception cref="ConfigException">A config is invalid.</exception>
    public virtual void Configure(PluginContext context)
    {
    }

    /// <summary>Returns the record, a changed copy of it, or null to drop it.</summary>
    /// <exception cref="DataException">The record cannot be transformed.</exception>
    public abstract ConnectRecord? Apply(ConnectRecord record);
}

/// <summary>Selects the records to which a transformation applies.</summary>
public abstract class RecordPredicate : Plugin
{
    /// <summary>Reads the configs. The worker also calls it to validate them.</summary>
    /// <exception cref="ConfigException">A config is invalid.</exception>
    public virtual void Configure(PluginContext context)
    {
    }

    /// <summary>Whether the record is selected.</summary>
    public abstract bool Test(ConnectRecord record);
}
