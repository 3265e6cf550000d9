/// The form of an API token's secret.
package enum TokenSecret {
  /// Tells it from the owner's token in the ``AccessFile``.
  package static let prefix = "p2pt_"
}
