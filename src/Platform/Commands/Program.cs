using System.CommandLine.Invocation;
using Platform.Commands;

// Some of the pool's threads wait for a disk now and then. Without others in their place, requests wait with them until the pool
// notices, which takes half a second (ADR 26).
ThreadPool.GetMinThreads(out var threads, out var completionThreads);
ThreadPool.SetMinThreads(threads + 2, completionThreads);

var root = CommandLine.For(args);
// Ctrl-C and SIGTERM cancel the verb, which then has this long to hand over and flush.
var configuration = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) };
// An argument such as @acme/orders is a name, and no file with further arguments.
var parsed = root.Parse(CommandLine.VerbFirst(root, args), new ParserConfiguration { ResponseFileTokenReplacer = null });
var exitCode = await parsed.InvokeAsync(configuration);
return parsed.Action is ParseErrorAction ? ExitCodes.WrongUse : exitCode;
