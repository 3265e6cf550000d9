import Programs
import Testing

extension Trait where Self == ConditionTrait {
  /// Skips a test unless a program is installed.
  static func needs(_ program: String) -> Self {
    .enabled(if: Program.find(program) != nil, "there is no \(program); scripts/setup --tests installs it")
  }
}
