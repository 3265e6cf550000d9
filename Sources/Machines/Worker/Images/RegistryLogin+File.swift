import Foundation
import WorkerProtocol

extension RegistryLogin {
  /// The login for an image's registry, in the format that docker, podman and Kubernetes read.
  func configuration(for image: String) -> String {
    let host = ImageName.registry(of: image)
    // Docker knows its own registry only under this name, and the others accept it too.
    let registry = host == ImageName.dockerHub ? "https://index.docker.io/v1/" : host
    let secret = Data("\(username):\(password)".utf8).base64EncodedString()
    // An image's name has been checked, and has no character that JSON would escape.
    return #"{"auths": {"\#(registry)": {"auth": "\#(secret)"}}}"#
  }
}
