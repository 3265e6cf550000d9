import Market
import Running

/// The clock of the computer on which a command runs.
package enum SystemClock {
  package static var now: Timestamp { ComputerTime.now.assumedNodeMs }
}
