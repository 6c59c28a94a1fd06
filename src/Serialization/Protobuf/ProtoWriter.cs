using System.Text;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Prints a file in the layout that Confluent's registry stores: two spaces, blank lines between groups of members,
/// no comments.
/// </summary>
internal sealed class ProtoWriter
{
    private readonly StringBuilder _text = new();
    private int _indent;

    /// <summary>The text, or the descriptor in base64 when no text can say all that is in it.</summary>
    public static string Write(ProtoFile file)
    {
        if (file is { HasUnknownParts: true, Source: { } source })
            return Convert.ToBase64String(source);
        var writer = new ProtoWriter();
        writer.AppendFile(file);
        return writer._text.ToString().TrimStart('\n');
    }

    private void AppendFile(ProtoFile file)
    {
        if (file.Syntax is not null)
            Line($"syntax = \"{file.Syntax}\";");
        if (file.Edition is not null)
            Line($"edition = \"{file.Edition}\";");
        if (file.Package.Length > 0)
            Line($"package {file.Package};");
        Group(file.Imports.OrderBy(import => import.IsPublic), import =>
            Line($"import {(import.Kind.Length > 0 ? import.Kind + " " : "")}\"{import.Path}\";"));
        Group(file.Options, AppendOption);
        var messages = WithoutGroups(file.Messages, file.Extends.SelectMany(extend => extend.Fields));
        if (messages.Count + file.Enums.Count > 0)
            _text.Append('\n');
        messages.ForEach(AppendMessage);
        file.Enums.ForEach(AppendEnum);
        Group(file.Extends, extend => AppendExtend(extend, file.Messages));
        Group(file.Services, AppendService);
    }

    // A group is written where its field is.
    private static List<ProtoMessage> WithoutGroups(List<ProtoMessage> messages, IEnumerable<ProtoField> fields)
    {
        var groups = fields.Where(field => field.IsGroup).Select(field => field.Type).ToHashSet(StringComparer.Ordinal);
        return messages.FindAll(message => !groups.Contains(message.Name));
    }

    private static string Visible(string visibility) => visibility.Length == 0 ? "" : visibility + " ";

    private void AppendMessage(ProtoMessage message) =>
        AppendMessage($"{Visible(message.Visibility)}message {message.Name}", message);

    private void AppendMessage(string head, ProtoMessage message)
    {
        Open(head);
        Group(message.Reserved, reserved => Line($"reserved {Ranges(reserved)};"));
        Group(message.Options, AppendOption);
        Group(message.Fields, field => AppendField(field, message.Messages));
        Group(message.Oneofs, oneof => AppendOneof(oneof, message));
        Group(message.Extensions, extensions => Line($"extensions {Ranges(extensions)}{OptionList(extensions.Options)};"));
        Group(WithoutGroups(message.Messages, message.AllFields.Concat(message.Extends.SelectMany(extend => extend.Fields))),
            AppendMessage);
        Group(message.Enums, AppendEnum);
        Group(message.Extends, extend => AppendExtend(extend, message.Messages));
        Close();
    }

    private void AppendField(ProtoField field, List<ProtoMessage> siblings)
    {
        var label = field.Label.Length > 0 ? field.Label + " " : "";
        var number = field.Number.ToString(CultureInfo.InvariantCulture);
        if (field.IsGroup && siblings.Find(message => message.Name == field.Type) is { } group)
        {
            AppendMessage($"{label}group {field.Type} = {number}{OptionList(field.Options)}", group);
            return;
        }
        var type = field.MapKey is null ? field.Type : $"map<{field.MapKey}, {field.Type}>";
        Line($"{label}{type} {field.Name} = {number}{OptionList(field.Options)};");
    }

    private void AppendOneof(ProtoOneof oneof, ProtoMessage owner)
    {
        Open($"oneof {oneof.Name}");
        oneof.Options.ForEach(AppendOption);
        oneof.Fields.ForEach(field => AppendField(field, owner.Messages));
        Close();
    }

    private void AppendEnum(ProtoEnum symbols)
    {
        Open($"{Visible(symbols.Visibility)}enum {symbols.Name}");
        symbols.Reserved.ForEach(reserved => Line($"reserved {Ranges(reserved)};"));
        symbols.Options.ForEach(AppendOption);
        foreach (var constant in symbols.Constants)
            Line(string.Create(CultureInfo.InvariantCulture,
                $"{constant.Name} = {constant.Number}{OptionList(constant.Options)};"));
        Close();
    }

    private void AppendExtend(ProtoExtend extend, List<ProtoMessage> siblings)
    {
        Open($"extend {extend.Type}");
        extend.Fields.ForEach(field => AppendField(field, siblings));
        Close();
    }

    private void AppendService(ProtoService service)
    {
        Open($"service {service.Name}");
        service.Options.ForEach(AppendOption);
        foreach (var method in service.Methods)
            AppendMethod(method);
        Close();
    }

    private void AppendMethod(ProtoMethod method)
    {
        var request = method.StreamsRequest ? "stream " + method.Request : method.Request;
        var response = method.StreamsResponse ? "stream " + method.Response : method.Response;
        var head = $"rpc {method.Name} ({request}) returns ({response})";
        if (method.Options.Count == 0)
        {
            Line(head + ";");
            return;
        }
        Open(head);
        method.Options.ForEach(AppendOption);
        Close();
    }

    private void AppendOption(ProtoOption option) => Line($"option {option.Name} = {Value(option.Value)};");

    private string OptionList(List<ProtoOption> options)
    {
        if (options.Count == 0)
            return "";
        if (options.Count == 1)
            return $" [{options[0].Name} = {Value(options[0].Value)}]";
        var space = new string(' ', (_indent + 1) * 2);
        var lines = options.Select(option => $"{space}{option.Name} = {Value(option.Value)}");
        return $" [\n{string.Join(",\n", lines)}\n{new string(' ', _indent * 2)}]";
    }

    private static string Value(ProtoValue value) => value switch
    {
        ProtoValue.Text text => ProtoText.Quote(text.Value),
        ProtoValue.Word word => word.Value,
        ProtoValue.List list => $"[{string.Join(", ", list.Items.Select(Value))}]",
        ProtoValue.Message { Members.Count: 0 } => "{}",
        ProtoValue.Message message =>
            $"{{ {string.Join(", ", message.Members.Select(member => $"{member.Name}: {Value(member.Value)}"))} }}",
        _ => throw new InvalidOperationException($"{value.GetType()} is not an option value"),
    };

    // Names are in quotes in editions, too: Java's clients read nothing else, and protoc reads the descriptor.
    private static string Ranges(ProtoReserved reserved) => string.Join(", ",
        reserved.Ranges.Select(range => range.From == range.To ? Number(range.From)
            : $"{Number(range.From)} to {(range.To == ProtoReserved.Max ? "max" : Number(range.To))}")
        .Concat(reserved.Names.Select(ProtoText.Quote)));

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);

    // A group of members is set off from what stands before it by an empty line.
    private void Group<T>(IEnumerable<T> items, Action<T> append)
    {
        var isFirst = true;
        foreach (var item in items)
        {
            if (isFirst && !_text.ToString(Math.Max(0, _text.Length - 2), Math.Min(2, _text.Length)).Equals("{\n",
                StringComparison.Ordinal))
                _text.Append('\n');
            isFirst = false;
            append(item);
        }
    }

    private void Open(string head)
    {
        Line(head + " {");
        _indent++;
    }

    private void Close()
    {
        _indent--;
        Line("}");
    }

    private void Line(string text) => _text.Append(' ', _indent * 2).Append(text).Append('\n');
}
