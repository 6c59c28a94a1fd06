using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Platform.Testing;

/// <summary>
/// Applies the <see cref="TestSelection"/>. xunit's own Skip is not enough: it cannot be set on a class, and xunit
/// starts the fixtures of skipped tests.
/// </summary>
public sealed class TieredTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink results, ITestFrameworkExecutionOptions options)
        {
            InvariantViolations.Observe();
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, results, options);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> all, IMessageSink diagnostics, IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, all, diagnostics, results, options)
    {
        private readonly TestSelection _selection = TestSelection.Current;

        /// <summary>If all tests are in other tiers, the one that is reported as skipped to explain why.</summary>
        private IXunitTestCase? _example;

        protected override Task AfterTestAssemblyStartingAsync()
        {
            if (TestCases.All(test => Decide(test).Action == TestAction.Defer))
                _example = TestCases.FirstOrDefault();
            return base.AfterTestAssemblyStartingAsync();
        }

        protected override async Task<RunSummary> RunTestCollectionAsync(
            IMessageBus bus, ITestCollection collection, IEnumerable<IXunitTestCase> tests, CancellationTokenSource stop)
        {
            var summary = new RunSummary();
            var selected = new List<IXunitTestCase>();
            foreach (var test in tests)
            {
                var decision = Decide(test);
                if (decision.Action == TestAction.Run)
                    selected.Add(test);
                else if (decision.Action is TestAction.Skip or TestAction.Fail || test == _example)
                    summary.Aggregate(Report(bus, test, decision));
            }
            if (selected.Count == 0)
                return summary;
            summary.Aggregate(await CollectionFolder.ProvideAsync(
                () => base.RunTestCollectionAsync(bus, collection, selected, stop)));
            if (InvariantViolations.Take() is { } violation)
                summary.Aggregate(Report(bus, selected[^1], new TestDecision(TestAction.Fail, violation)));
            return summary;
        }

        private TestDecision Decide(IXunitTestCase test)
        {
            MemberInfo[] members = [test.TestMethod.TestClass.Class.ToRuntimeType(), test.Method.ToRuntimeMethod()];
            var needs = members.SelectMany(member => member.GetCustomAttributes<RequiresAttribute>())
                .SelectMany(attribute => attribute.Needs);
            return _selection.Decide(test.Traits.GetValueOrDefault("Suite") ?? [], [.. needs.Select(Requirement.Of)]);
        }

        private static RunSummary Report(IMessageBus bus, IXunitTestCase testCase, TestDecision decision)
        {
            var test = new XunitTest(testCase, testCase.DisplayName);
            var fails = decision.Action == TestAction.Fail;
            var summary = new RunSummary { Total = 1, Failed = fails ? 1 : 0, Skipped = fails ? 0 : 1 };
            bus.QueueMessage(new TestCaseStarting(testCase));
            bus.QueueMessage(new TestStarting(test));
            bus.QueueMessage(fails
                ? new TestFailed(test, executionTime: 0, output: "", new XunitException(decision.Reason))
                : new TestSkipped(test, decision.Reason));
            bus.QueueMessage(new TestFinished(test, executionTime: 0, output: ""));
            bus.QueueMessage(new TestCaseFinished(testCase, 0, summary.Total, summary.Failed, summary.Skipped));
            return summary;
        }
    }
}
