#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>Writes the copyright and license of each NuGet package that contributes a published file.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    // Many packages have the same text, which is written once and referred to by its number.
    private readonly List<string> _texts = new();

    public ITaskItem[] Files { get; set; } = Array.Empty<ITaskItem>();

    public string[] PackageFolders { get; set; } = Array.Empty<string>();

    /// <summary>The directory with the texts that packages omit, named by SPDX identifier or package id.</summary>
    public string Texts { get; set; } = "";

    public string OutputFile { get; set; } = "";

    public override bool Execute()
    {
        var packages = Files.Where(file => file.GetMetadata("NuGetPackageId") != "")
            .Where(file => file.GetMetadata("ReferenceSourceTarget") != "ProjectReference")
            .Select(file => $"{file.GetMetadata("NuGetPackageId")}/{file.GetMetadata("NuGetPackageVersion")}")
            .Select(package => package.ToLowerInvariant());
        var notices = new StringBuilder("Platform includes the following software. The numbered texts follow.\n");
        foreach (var package in new SortedSet<string>(packages, StringComparer.Ordinal))
            Describe(DirectoryOf(package), notices);
        for (var index = 0; index < _texts.Count; index++)
            notices.Append($"\n======== Text {index + 1} ========\n\n{_texts[index]}\n");
        File.WriteAllText(OutputFile, notices.ToString());
        return !Log.HasLoggedErrors;
    }

    private string DirectoryOf(string package) =>
        PackageFolders.Select(folder => Path.Combine(folder, package)).FirstOrDefault(Directory.Exists)
        ?? throw new DirectoryNotFoundException($"{package} is not in {string.Join(", ", PackageFolders)}.");

    private void Describe(string directory, StringBuilder notices)
    {
        var manifest = XDocument.Load(Directory.GetFiles(directory, "*.nuspec").Single());
        XElement? Field(string name) => manifest.Descendants().FirstOrDefault(field => field.Name.LocalName == name);
        var id = Field("id")!.Value;
        var license = (Field("license") ?? Field("licenseUrl"))?.Value ?? "undeclared";
        var source = Field("repository")?.Attribute("url")?.Value ?? Field("projectUrl")?.Value;

        var texts = FilesNamed(directory, "^(licen[cs]e|copying)").ToList();
        if (texts.Count == 0)
            texts.AddRange(Regex.Split(license, " OR ").SelectMany(OwnText).Take(1));
        texts.AddRange(OwnText(id));
        if (texts.Count == 0)
            Log.LogError($"{id} has no text for its license ({license}). Review it, and add the text to {Texts}.");
        texts.AddRange(FilesNamed(directory, "notice"));

        notices.Append($"\n{id} {Field("version")!.Value}\n");
        notices.Append($"  {Field("copyright")?.Value ?? $"Authors: {Field("authors")!.Value}"}\n");
        if (source is not null)
            notices.Append($"  Source: {source}\n");
        notices.Append($"  License: {license}\n  Texts: {string.Join(", ", texts.Select(NumberOf))}\n");
    }

    private IEnumerable<string> OwnText(string name) => FilesNamed(Texts, $@"^{Regex.Escape(name)}\.txt$");

    private static IEnumerable<string> FilesNamed(string directory, string pattern) => Directory.GetFiles(directory)
        .Where(file => Regex.IsMatch(Path.GetFileName(file), pattern, RegexOptions.IgnoreCase))
        .OrderBy(file => file, StringComparer.Ordinal);

    private int NumberOf(string file)
    {
        var text = File.ReadAllText(file).Replace("\r\n", "\n").Trim();
        if (!_texts.Contains(text))
            _texts.Add(text);
        return _texts.IndexOf(text) + 1;
    }
}
