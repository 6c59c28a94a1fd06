using System.Security.Cryptography;
using Platform.Client.Network;

namespace Platform.Client.Admin;

/// <summary>A user who can log in with a password (KIP-554).</summary>
/// <param name="Name">The name, without User: before it.</param>
/// <param name="Mechanisms">Rounds of the hash by mechanism, such as SCRAM-SHA-512.</param>
public sealed record ScramUser(string Name, IReadOnlyDictionary<string, int> Mechanisms);

public sealed partial class AdminClient
{
    private const int Iterations = 8192;
    private const int SaltBytes = 32;

    private static readonly (string Name, sbyte Number, HashAlgorithmName Hash, int Size)[] ScramMechanisms =
    [
        ("SCRAM-SHA-256", 1, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes),
        ("SCRAM-SHA-512", 2, HashAlgorithmName.SHA512, SHA512.HashSizeInBytes),
    ];

    /// <summary>All users who have a password.</summary>
    public async Task<IReadOnlyList<ScramUser>> DescribeScramUsersAsync(CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        // An empty list also means all users. Apache Kafka never responds if it denies a request with null.
        var request = new DescribeUserScramCredentialsRequest { Users = [] };
        var response = await SendAsync(request, Destination.Any, cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "users", response.ErrorMessage);
        return [.. response.Results.Select(user => new ScramUser(user.User,
            user.CredentialInfos.ToDictionary(info => NameOf(info.Mechanism), info => info.Iterations)))];
    }

    /// <summary>Creates a user, or gives one another password. It is never sent: brokers get a salted hash, for SCRAM-SHA-256 and
    /// SCRAM-SHA-512.</summary>
    /// <exception cref="KafkaException">The controller refused it; the message says why.</exception>
    public Task SetScramPasswordAsync(string user, string password, CancellationToken cancellation = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(password);
        return AlterScramAsync([.. ScramMechanisms.Select(mechanism =>
        {
            var salt = RandomNumberGenerator.GetBytes(SaltBytes);
            var upsertion = new AlterUserScramCredentialsRequest.ScramCredentialUpsertion
            {
                Name = user,
                Mechanism = mechanism.Number,
                Iterations = Iterations,
                Salt = salt,
                SaltedPassword = Rfc2898DeriveBytes.Pbkdf2(password, salt, Iterations, mechanism.Hash, mechanism.Size),
            };
            return new AlterUserScramCredentialsRequest { Upsertions = [upsertion] };
        })], cancellation);
    }

    /// <summary>Deletes a user's passwords. Connections that are open stay until their session ends.</summary>
    /// <exception cref="KafkaException">There is no such user, or the controller refused it.</exception>
    public async Task DeleteScramUserAsync(string user, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var known = (await DescribeScramUsersAsync(cancellation)).FirstOrDefault(other => other.Name == user)
            ?? throw new KafkaException(ErrorCode.ResourceNotFound, $"user '{user}' has no SCRAM credentials");
        var mechanisms = ScramMechanisms.Where(mechanism => known.Mechanisms.ContainsKey(mechanism.Name));
        await AlterScramAsync([.. mechanisms.Select(mechanism => new AlterUserScramCredentialsRequest
        {
            Deletions = [new AlterUserScramCredentialsRequest.ScramCredentialDeletion { Name = user, Mechanism = mechanism.Number }],
        })], cancellation);
    }

    // One request for each mechanism: Apache Kafka rejects a request that alters a user twice.
    private async Task AlterScramAsync(List<AlterUserScramCredentialsRequest> requests, CancellationToken cancellation)
    {
        CallerContext.Leave();
        foreach (var request in requests)
        {
            foreach (var result in (await SendAsync(request, Destination.Controller, cancellation)).Results)
                KafkaException.ThrowIfError(result.ErrorCode, $"user '{result.User}'", result.ErrorMessage);
        }
    }

    private static string NameOf(sbyte mechanism) =>
        ScramMechanisms.FirstOrDefault(known => known.Number == mechanism).Name ?? $"mechanism {mechanism}";
}
