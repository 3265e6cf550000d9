/// Rules for the names of images.
enum ImageName {
  static let dockerHub = "docker.io"

  /// The name without a tag next to a digest. Podman refuses both together, and the digest decides anyway.
  static func canonical(_ image: String) -> String {
    guard let at = image.firstIndex(of: "@") else { return image }
    let lastPart = image[..<at].lastIndex(of: "/") ?? image.startIndex
    guard let colon = image[lastPart..<at].firstIndex(of: ":") else { return image }
    return String(image[..<colon] + image[at...])
  }

  /// Whether an image's registry has a name of the internet, and is neither this machine nor its neighbour.
  static func isPublic(_ image: String) -> Bool {
    let labels = registryHost(of: image).split(separator: ".")
    guard labels.count > 1, let last = labels.last?.lowercased() else { return false }
    return !["local", "localdomain", "internal", "lan", "home", "arpa"].contains(last)
      && last.contains(where: \.isLetter)
  }

  /// The host that has the image, without a port.
  static func registryHost(of image: String) -> String { String(registry(of: image).prefix { $0 != ":" }) }

  /// The host that has the image, with its port if the name has one.
  static func registry(of image: String) -> String {
    let words = image.split(separator: "/", omittingEmptySubsequences: false)
    guard words.count > 1, let registry = words.first,
      registry == "localhost" || registry.contains(where: { ".:".contains($0) })
    else { return dockerHub }
    return String(registry)
  }
}
