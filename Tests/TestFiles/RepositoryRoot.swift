import Foundation

/// The checkout that the tests were built from.
public let repositoryRoot: URL = URL(filePath: #filePath + "/../../..").standardized.resolvingSymlinksInPath()
