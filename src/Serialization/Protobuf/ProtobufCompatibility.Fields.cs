namespace Platform.Serialization.Protobuf;

/// <summary>Compares fields that have the same number.</summary>
internal sealed partial class ProtobufCompatibility
{
    private void CompareFields(string path, string scope, ProtoField original, ProtoField update)
    {
        if (original.Name != update.Name)
            Add(ProtoDifferenceType.FIELD_NAME_CHANGED, path);
        if (original.MapKey is not null != update.MapKey is not null)
        {
            Add(ProtoDifferenceType.FIELD_KIND_CHANGED, path);
            return;
        }
        if (original.MapKey is not null && ProtoScalars.GroupOf(original.MapKey)
            != ProtoScalars.GroupOf(update.MapKey!))
            Add(ProtoDifferenceType.FIELD_SCALAR_KIND_CHANGED, path);
        CompareFieldTypes(path, scope, original, update);
    }

    private void CompareFieldTypes(string path, string scope, ProtoField original, ProtoField update)
    {
        var before = _original.Resolve(original.Type, ProtoNames.Join(_original.File.Package, scope));
        var after = _update.Resolve(update.Type, ProtoNames.Join(_update.File.Package, scope));
        if (before?.Message is not null != after?.Message is not null)
            Add(ProtoDifferenceType.FIELD_KIND_CHANGED, path);
        else if (before?.Message is not null)
            CompareMessageFields(path, (original, before), (update, after!));
        else if (Group(original, before) != Group(update, after))
            Add(ProtoDifferenceType.FIELD_SCALAR_KIND_CHANGED, path);
        else if (original.Label.Length > 0 && update.Label.Length > 0 && original.Label != update.Label)
            Add(Group(original, before) == ProtoScalars.GroupOf("string")
                ? ProtoDifferenceType.FIELD_STRING_OR_BYTES_LABEL_CHANGED
                : ProtoDifferenceType.FIELD_NUMERIC_LABEL_CHANGED, path);
    }

    // A group ends with a tag, other messages begin with their length: neither is read as the other.
    private void CompareMessageFields(
        string path, (ProtoField Field, ProtoType Type) original, (ProtoField Field, ProtoType Type) update)
    {
        if (ProtoFeatures.IsDelimited(_original.File, original.Field) != ProtoFeatures.IsDelimited(_update.File, update.Field))
            Add(ProtoDifferenceType.FIELD_KIND_CHANGED, path);
        else if (original.Field.IsGroup && update.Field.IsGroup)
            CompareMessages(original.Type.LocalName, original.Type.Message!, update.Type.Message!);
        else
            CompareMessageTypes(path, original.Type, update.Type);
    }

    // Messages of the file itself are compared where they are defined; imported ones only here.
    private void CompareMessageTypes(string path, ProtoType original, ProtoType update)
    {
        if (original.LocalName != update.LocalName)
        {
            Add(ProtoDifferenceType.FIELD_NAMED_TYPE_CHANGED, path);
            return;
        }
        if (original.File == _original.File && update.File == _update.File)
            return;
        var inside = new ProtobufCompatibility(
            _original.Within(original.File), _update.Within(update.File), _compared, _cancellation);
        var isCompatible = inside.CompareMessages(original.LocalName, original.Message!, update.Message!);
        _found.AddRange(inside._found);
        if (!isCompatible)
            Add(ProtoDifferenceType.FIELD_NAMED_TYPE_CHANGED, path);
    }

    private static string? Group(ProtoField field, ProtoType? type) =>
        type?.Enum is not null ? ProtoScalars.EnumGroup : ProtoScalars.GroupOf(field.Type);
}
