using Platform.Api.Kafka;
using Platform.Client;

namespace Platform.Api.Http.Idempotency;

/// <summary>Outcome of the records of a request, whose answer has a status of success even when none was written.</summary>
internal sealed class RecordOutcomes
{
    private bool _hasFailed;
    private bool _isFinal;

    /// <summary>True when it is certain that none was written, for reasons of the server, so that the request may be carried out
    /// again.</summary>
    public bool MayBeTriedAgain => _hasFailed && !_isFinal;

    /// <summary>The outcomes of a request that must know of them, or else null.</summary>
    public static RecordOutcomes? Of(HttpContext context) => context.Features.Get<RecordOutcomes>();

    /// <summary>Notes one.</summary>
    /// <param name="error">Why the record was not written, or perhaps not; null when it was.</param>
    public void Add(Exception? error)
    {
        if (error is not KafkaException { IsOutcomeUnknown: true }
            && (error as ProblemException ?? KafkaProblems.Explain(error!)) is { Status: >= StatusCodes.Status500InternalServerError })
            _hasFailed = true;
        else
            _isFinal = true;
    }
}
