import HTTPTypes
import NodeAPI

extension HTTPField.Name {
  /// `Idempotency-Key`: requests with the same key take effect once.
  static let idempotencyKey = Self("Idempotency-Key")!
  /// `Idempotent-Replayed`, on the stored answer to an earlier request.
  static let idempotentReplayed = Self("Idempotent-Replayed")!
  /// `Last-Event-ID`, the id of the last event that a client has seen.
  static let lastEventID = Self("Last-Event-ID")!
  /// `Prefer`, from RFC 7240.
  static let prefer = Self("Prefer")!
  /// `Preference-Applied`, its answer.
  static let preferenceApplied = Self("Preference-Applied")!
  /// `Referrer-Policy`.
  static let referrerPolicy = Self("Referrer-Policy")!
  /// `Sec-Fetch-Site`, in which a browser tells whether the request comes from the same site.
  static let secFetchSite = Self("Sec-Fetch-Site")!
  /// See ``API/tokenNameHeader``.
  static let tokenName = Self(API.tokenNameHeader)!
  /// `Warning`, about a request that was carried out all the same.
  static let warning = Self("Warning")!
}
