namespace Platform.Serialization.Protobuf;

/// <summary>Options of one part of a file.</summary>
/// <param name="Options">They themselves.</param>
/// <param name="Kind">The message of descriptor.proto that they are.</param>
/// <param name="Scope">Where they are written.</param>
/// <param name="Part">What has them, as messages name it.</param>
internal readonly record struct ProtoOptionList(List<ProtoOption> Options, string Kind, string Scope, string Part);

/// <summary>Everything in a file that has options.</summary>
internal static class ProtoOptionLists
{
    public static IEnumerable<ProtoOptionList> Of(ProtoFile file)
    {
        var scope = file.Package;
        return new[] { new ProtoOptionList(file.Options, "FileOptions", scope, "the file") }
            .Concat(file.Messages.SelectMany(message => Of(message, scope)))
            .Concat(file.Enums.SelectMany(symbols => Of(symbols, scope)))
            .Concat(file.Extends.SelectMany(extend => Of(extend.Fields, scope)))
            .Concat(file.Services.SelectMany(service => Of(service, scope)));
    }

    private static IEnumerable<ProtoOptionList> Of(ProtoMessage message, string scope)
    {
        var name = ProtoNames.Join(scope, message.Name);
        return new[] { new ProtoOptionList(message.Options, "MessageOptions", name, $"message {name}") }
            .Concat(Of(message.AllFields, name))
            .Concat(message.Oneofs.Select(
                oneof => new ProtoOptionList(oneof.Options, "OneofOptions", name, $"oneof {name}.{oneof.Name}")))
            .Concat(message.Extensions.Select(
                range => new ProtoOptionList(range.Options, "ExtensionRangeOptions", name, $"extensions of {name}")))
            .Concat(message.Extends.SelectMany(extend => Of(extend.Fields, name)))
            .Concat(message.Enums.SelectMany(symbols => Of(symbols, name)))
            .Concat(message.Messages.SelectMany(nested => Of(nested, name)));
    }

    private static IEnumerable<ProtoOptionList> Of(IEnumerable<ProtoField> fields, string scope) =>
        fields.Select(field => new ProtoOptionList(
            field.Options, "FieldOptions", scope, $"field {ProtoNames.Join(scope, field.Name)}"));

    private static IEnumerable<ProtoOptionList> Of(ProtoEnum symbols, string scope)
    {
        var name = ProtoNames.Join(scope, symbols.Name);
        return symbols.Constants.Select(constant =>
                new ProtoOptionList(constant.Options, "EnumValueOptions", scope, $"constant {name}.{constant.Name}"))
            .Prepend(new ProtoOptionList(symbols.Options, "EnumOptions", scope, $"enum {name}"));
    }

    private static IEnumerable<ProtoOptionList> Of(ProtoService service, string scope)
    {
        var name = ProtoNames.Join(scope, service.Name);
        return service.Methods.Select(method =>
                new ProtoOptionList(method.Options, "MethodOptions", name, $"method {name}.{method.Name}"))
            .Prepend(new ProtoOptionList(service.Options, "ServiceOptions", name, $"service {name}"));
    }
}
