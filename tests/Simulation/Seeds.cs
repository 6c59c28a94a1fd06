namespace Platform.Simulation;

/// <summary>Seeds that once found a fault. They are run every time, for ever: add a line, never remove one.</summary>
public static class Seeds
{
    /// <summary>The seeds, each with what it found.</summary>
    public static readonly IReadOnlyList<ulong> ThatFailed =
    [
        // A broker that starts leads and answers by metadata of the past before the controller has let it serve. The second
        // one, with changing voters: a leader that took itself out died before anybody had the record, and did not stand again.
        5210252272825072433, 7470243334525081897, 5630051080190563961, 1249259321451133801, 850987757601346888, 3536465928360206118,
        // A move takes a replica away while its leader, which has not heard of that, counts the copy that was there.
        5161109625868005512, 6016924642445694130, 137889124044110096, 4889865155905578659,
        // A broker that starts follows a leader of long ago, by metadata older than its own log, and would cut the log to it.
        4633956692753657346, 1726181484578466494,
        // Whole nodes: a follower that did not take an answer over was never told the high watermark again, and asked without
        // end; a node whose disk failed while it waited for the controller waited on; a broker whose registration met a
        // controller that was about to fail gave up.
        2078973874805944597, 4076583820452094139, 8807537606177815273, 3827325120848502314,
        // A leader dropped a follower and committed alone by the min.insync.replicas of before, while the controller, by the new one,
        // still let that follower lead.
        209802653473882972, 2470560296742784269, 851207339397603981, 5774417830227888350,
        // No transaction went through at all, for which the audit was not prepared.
        6020771596884133990,
        // A leader that had stopped in order knew only the last batch of each producer afterwards: older ones, sent again, were
        // taken for a gap, and written twice.
        3556306127406228398, 8782685581358530677,
        // The simulated disk gave the files of a directory that had been renamed to another one with its old name.
        4056408687307542155,
        // A power cut left zeros in the time index of a closed segment, which retention took for 1970: all replicas deleted it.
        3730739340092893997,
        // A follower restarted while its last fetch still waited at the leader. That fetch took the news away from the new session.
        2085443265872981268, 7514220875544399295, 7233730352596649307, 3803238725464134608,
    ];
}
