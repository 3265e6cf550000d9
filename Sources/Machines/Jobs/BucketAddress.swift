/// A bucket's URL as SkyPilot writes it, and the path by which rclone reaches it.
package struct BucketAddress: Equatable, Sendable {
  /// The URL schemes of SkyPilot's values of `store`.
  package static let schemes = [
    "s3": "s3", "gcs": "gs", "r2": "r2", "azure": "azure", "ibm": "cos", "oci": "oci", "nebius": "nebius",
    "coreweave": "cw", "vastdata": "vastdata", "hf": "hf",
  ]

  /// The kind of storage, which is also the name of the remote that rclone uses for it.
  package let scheme: String
  package let path: String

  /// Nil for a URL that names no bucket.
  package init?(_ url: String) {
    if let match = url.wholeMatch(of: /https:\/\/[a-z0-9]+\.blob\.core\.windows\.net\/([A-Za-z0-9].*?)\/*/) {
      scheme = "azure"
      path = String(match.1)
    } else if let match = url.wholeMatch(of: /([a-z0-9]+):\/\/([A-Za-z0-9].*?)\/*/),
      Self.schemes.values.contains(String(match.1))
    {
      scheme = String(match.1)
      // IBM's URLs have the region before the bucket.
      path = scheme == "cos" ? String(match.2.drop { $0 != "/" }.dropFirst()) : String(match.2)
    } else {
      return nil
    }
  }

  /// The path for rclone; nil if this kind of storage needs a remote that is not configured.
  ///
  /// Without credentials, a bucket is read anonymously. rclone would otherwise ask a cloud's metadata server for some.
  ///
  /// - Parameters:
  ///   - remotes: the names in rclone's configuration.
  ///   - environment: the variables that rclone will have.
  ///   - hasAWSFile: whether the user has `~/.aws/credentials`.
  package func location(remotes: Set<String>, environment: [String: String], hasAWSFile: Bool) -> String? {
    if remotes.contains(scheme) { return "\(scheme):\(path)" }
    switch scheme {
    case "s3":
      let hasCredentials = hasAWSFile || environment["AWS_ACCESS_KEY_ID"] != nil || environment["AWS_PROFILE"] != nil
      let endpoint = environment["AWS_ENDPOINT_URL_S3"] ?? environment["AWS_ENDPOINT_URL"]
      let provider = endpoint.map { "Other,endpoint=\(Self.quoted($0))" } ?? "AWS"
      return ":s3,env_auth=\(hasCredentials),provider=\(provider):\(path)"
    case "gs":
      let file = environment["GOOGLE_APPLICATION_CREDENTIALS"]
      let access = file.map { "service_account_file=\(Self.quoted($0)),bucket_policy_only=true" } ?? "anonymous=true"
      return ":gcs,\(access):\(path)"
    default:
      return nil
    }
  }

  /// A value in one of rclone's connection strings.
  private static func quoted(_ value: String) -> String { "'\(value.replacing("'", with: "''"))'" }
}
