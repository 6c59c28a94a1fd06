using System.Collections.Immutable;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Lists;

public partial class LiveGrid<TItem>
{
    private const int PageSize = 50;

    /// <summary>Enough rows to fill a window.</summary>
    private const int FirstRows = 20;

    /// <summary>Rounds of the sampler between two looks at the order: rows that change their places each second cannot be read.</summary>
    private const int RoundsPerOrder = 5;

    private readonly List<LiveColumn<TItem>> _columns = [];
    private readonly Echoes _orderEchoes = new();
    private readonly Echoes _numberEchoes = new();
    private LiveRows<TItem> _rows = default!;
    private List<LiveRow<TItem>> _page = [];
    private ImmutableHashSet<string>? _renderedSelection;
    private ListOrder _order;
    private string? _askedOrder;
    private int _askedNumber = 1;
    private int _number = 1;
    private int _rounds;
    private bool _isHeld;
    private bool _isShown;
    private bool _isDue = true;

    /// <summary>What matches the filter just now.</summary>
    [Parameter, EditorRequired]
    public IEnumerable<TItem> Rows { get; set; } = [];

    /// <summary>What tells one row from another.</summary>
    [Parameter, EditorRequired]
    public Func<TItem, object> Key { get; set; } = item => item!;

    /// <summary>The columns.</summary>
    [Parameter, EditorRequired]
    public RenderFragment? ChildContent { get; set; }

    /// <summary>What is listed: for readers of screens, and the name of the file.</summary>
    [Parameter, EditorRequired]
    public string Title { get; set; } = "";

    /// <summary>Says why the list is empty.</summary>
    [Parameter]
    public string EmptyText { get; set; } = "";

    /// <summary>Order when the address has none.</summary>
    [Parameter]
    public string DefaultOrder { get; set; } = "";

    /// <summary>Tells what stands on top, however the rest is sorted.</summary>
    [Parameter]
    public Func<TItem, bool>? IsFirst { get; set; }

    /// <summary>Adds a column of checkboxes. Returns the name under which a row is selected, or null if the row cannot be selected.</summary>
    [Parameter]
    public Func<TItem, string?>? SelectAs { get; set; }

    /// <summary>The names of the selected rows, including those that the current page or filter does not show.</summary>
    [Parameter]
    public ImmutableHashSet<string> Selection { get; set; } = [];

    [Parameter]
    public EventCallback<ImmutableHashSet<string>> SelectionChanged { get; set; }

    /// <summary>False for a further grid of a page, because the URL holds only one order and page number.</summary>
    [Parameter]
    public bool UsesAddress { get; set; } = true;

    [SupplyParameterFromQuery(Name = "sort")]
    private string? OrderText { get; set; }

    [SupplyParameterFromQuery(Name = "page")]
    private int? Number { get; set; }

    private int Pages => Math.Max(1, (_rows.All.Count + PageSize - 1) / PageSize);

    private string Range => _rows.All.Count <= PageSize ? Words.Count(_rows.All.Count, "row")
        : $"{(_number - 1) * PageSize + 1} to {(_number - 1) * PageSize + _page.Count} of {Fmt.Count(_rows.All.Count)}";

    // The rows below the window would delay the first paint. The server renders them while the browser paints.
    private IEnumerable<LiveRow<TItem>> RenderedRows => _isShown ? _page : _page.Take(FirstRows);

    private IEnumerable<string> NamesOnPage => _page.Select(row => SelectAs?.Invoke(row.Item)).OfType<string>();

    private bool IsPageSelected => NamesOnPage.Any() && NamesOnPage.All(Selection.Contains);

    internal void Add(LiveColumn<TItem> column)
    {
        _columns.Add(column);
        _isDue = true;
        if (column.Name == _order.Column)
            Arrange();
        StateHasChanged();
    }

    /// <inheritdoc/>
    protected override void OnInitialized() => _rows = new LiveRows<TItem>(Key);

    /// <inheritdoc/>
    protected override void OnParametersSet()
    {
        if (UsesAddress && _orderEchoes.IsChange(OrderText))
            _askedOrder = OrderText;
        if (UsesAddress && _numberEchoes.IsChange($"{Number}"))
            _askedNumber = Number ?? 1;
        _isDue |= Selection != _renderedSelection;
        _renderedSelection = Selection;
        Follow(isOther: _rows.Update(Rows));
    }

    /// <inheritdoc/>
    protected override void OnAfterRender(bool firstRender)
    {
        _isShown = true;
        if (!firstRender || _page.Count <= FirstRows)
            return;
        _isDue = true;
        StateHasChanged();
    }

    /// <summary>Shows the order and the page that were asked for.</summary>
    private void Follow(bool isOther)
    {
        var order = ListOrder.Parse(string.IsNullOrEmpty(_askedOrder) ? DefaultOrder : _askedOrder);
        var number = Math.Clamp(_askedNumber, 1, Pages);
        var isAsked = order != _order || number != _number;
        (_order, _number) = (order, number);
        if (isOther || isAsked || (++_rounds % RoundsPerOrder == 0 && !_isHeld))
            _isDue |= Arrange() || isAsked || isOther;
    }

    /// <inheritdoc/>
    // New values draw their own cells. The list itself is drawn only when rows come, go or change their places.
    protected override bool ShouldRender()
    {
        var isDue = _isDue;
        _isDue = false;
        return isDue;
    }

    /// <summary>Puts the rows of the open page in order. Returns true when they are others than before.</summary>
    private bool Arrange()
    {
        var column = _columns.Find(known => known.Name.Length > 0 && known.Name == _order.Column);
        var sorted = column is null ? _rows.All : _order.Sort(_rows.All, column.By);
        if (IsFirst is { } isFirst && _rows.All.Any(isFirst))
            sorted = sorted.OrderByDescending(isFirst);
        var page = _rows.Open(sorted.Skip((_number - 1) * PageSize).Take(PageSize));
        if (page.SequenceEqual(_page))
            return false;
        _page = page;
        return true;
    }

    private string? SortOf(LiveColumn<TItem> column)
    {
        if (column.Name.Length == 0 || _order.Column != column.Name)
            return null;
        return _order.IsDescending ? "descending" : "ascending";
    }

    // Both act before the address has changed, so that a second click goes on from the first.
    private void SortBy(LiveColumn<TItem> column)
    {
        _askedOrder = _order.Next(column.Name, column.IsNumber).ToString();
        Choose("sort", _askedOrder, _orderEchoes);
    }

    private bool CanOpen(int number) => number != _number && number >= 1 && number <= Pages;

    private void OpenPage(int number)
    {
        if (!CanOpen(number))
            return;
        _askedNumber = number;
        Choose("page", number > 1 ? $"{number}" : "", _numberEchoes);
    }

    private void Choose(string name, string value, Echoes echoes)
    {
        if (UsesAddress)
        {
            echoes.Expect(value);
            Address.Set(name, value);
        }
        Follow(isOther: false);
    }

    private Task SelectAsync(IEnumerable<string> names, bool isSelected) =>
        SelectionChanged.InvokeAsync(isSelected ? Selection.Union(names) : Selection.Except(names));

    private async Task SaveAsync()
    {
        var named = _columns.Where(column => column.Title.Length > 0).ToList();
        var rows = _rows.All.Select(item => named.Select(column => column.By(item)));
        using var stream = new DotNetStreamReference(Csv.Write(rows.Prepend(named.Select(column => (object?)column.Title))));
        var name = $"{Title.ToLowerInvariant().Replace(' ', '-')}.csv";
        await Browser.TryInvokeVoidAsync("platform.save", name, "text/csv", stream);
    }
}
