using System.Security.Cryptography.X509Certificates;
using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>Names of certificates against what Java 17 writes for the same bytes.</summary>
public sealed class DistinguishedNameTests
{
    [Theory, Against(Attempt.OddNameInACertificate)]
    [InlineData("MC8xDTALBgNVBAoTBEFjbWUxDjAMBgNVBAsTBVVzZXJzMQ4wDAYDVQQDEwVhbGljZQ==", "CN=alice,OU=Users,O=Acme")]
    [InlineData("MHQxCzAJBgNVBAYTAkNIMQswCQYDVQQIEwJCRTENMAsGA1UEBxMEQmVybjENMAsGA1UEChMEQWNtZTEOMAwGA1UECxMFVXNlcnMxEDAOBgNVBAsMB1rDvHJpY2gxGDAWBgNV"
        + "BAMMD0rDvHJnZW4gTcO8bGxlcg==", "CN=Jürgen Müller,OU=Zürich,OU=Users,O=Acme,L=Bern,ST=BE,C=CH")]
    [InlineData("MEExDTALBgNVBAoTBEFjbWUxDjAMBgNVBAMTBWFsaWNlMSAwHgYJKoZIhvcNAQkBFhFhbGljZUBleGFtcGxlLmNvbQ==",
        "1.2.840.113549.1.9.1=#1611616c696365406578616d706c652e636f6d,CN=alice,O=Acme")]
    [InlineData("MCgxETAPBgNVBAoMCHNheSAiaGkiMRMwEQYDVQQDEwpBY21lLCBJbmMu", "CN=Acme\\, Inc.,O=say \\\"hi\\\"")]
    [InlineData("MB0xCzAJBgNVBAoMAiMxMQ4wDAYDVQQDEwVibGFuaw==", "CN=blank,O=\\#1")]
    [InlineData("MBkxFzAVBgNVBAMMDmE9YjxjPjtkXGUrZiNn", "CN=a\\=b\\<c\\>\\;d\\\\e\\+f\\#g")]
    [InlineData("MBAxDjAMBgNVBAMMBSBhIGIg", "CN=\\ a b\\ ")]
    [InlineData("MAwxCjAIBgNVBAMMASA=", "CN=\\ ")]
    [InlineData("MA0xCzAJBgNVBAMeAgBB", "CN=\\00A")]
    [InlineData("MAwxCjAIBgNVBAMSATE=", "CN=#120131")]
    [InlineData("MGExDzANBgNVBAkTBk1haW4gMTETMBEGCgmSJomT8ixkARkWA2NvbTEXMBUGCgmSJomT8ixkARkWB2V4YW1wbGUxIDAMBgNVBAMTBWFsaWNlMBAGCgmSJomT8ixkAQETAnUx",
        "CN=alice+UID=u1,DC=example,DC=com,STREET=Main 1")]
    [InlineData("MD4xCjAIBgNVBAMTAXgxCjAIBgNVBAQTAUIxCjAIBgNVBCoTAUExCzAJBgNVBAUTAjEyMQswCQYDVQQMEwJEcg==",
        "2.5.4.12=#13024472,2.5.4.5=#13023132,2.5.4.42=#130141,2.5.4.4=#130142,CN=x")]
    [InlineData("MAA=", "")]
    public void Names_are_written_as_Java_writes_them(string der, string expected) =>
        Assert.Equal(expected, DistinguishedName.Write(new X500DistinguishedName(Convert.FromBase64String(der))));
}
