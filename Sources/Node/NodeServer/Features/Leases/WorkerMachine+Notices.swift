import Coordination
import NodeAPI
import WorkerProtocol

extension WorkerMachine {
  /// What is wrong with the machine, the worst first.
  var problems: [Notice] { outageNotices + clusterNotices + withheldNotices + classNotices + warningNotices }

  private var outageNotices: [Notice] {
    guard let health, let outage = health.outage else { return [] }
    var notice = Notice(.machineDown, "Nothing is on sale: \(health.explanation(of: outage))")
    // A cause may quote an id or a time that differs in each trial, whereas its fix stays the same.
    notice.revision =
      switch outage {
      case .unreachable: "unreachable"
      case .broken(_, let fix): fix
      case .refused, .testing, .drained, .noGPUs: notice.message
      }
    return [notice]
  }

  /// One notice for all machines that are down, since a cluster may lose hundreds at once.
  private var clusterNotices: [Notice] {
    let down = (cluster ?? [:]).filter { $0.value.isBroken }.sorted { $0.key < $1.key }
    guard health?.outage == nil, let first = down.first else { return [] }
    let others = down.count > 1 ? " \(down.count - 1) more are down; `standing machines` lists them." : ""
    var notice = Notice(
      .machineDown, subject: "cluster", "Machine \(first.key) is down: \(first.value.reason ?? "")\(others)")
    notice.revision = "\(first.key) \(down.count)"
    return [notice]
  }

  private var withheldNotices: [Notice] {
    (status?.withheld ?? []).map { gpu in
      Notice(.gpuWithheld, subject: gpu.id, "GPU \(gpu.id) is not on sale: \(gpu.reason.asSentence)")
    }
  }

  private var classNotices: [Notice] {
    let byModel = Dictionary(grouping: gpusWithoutClass) { "\($0.name) with \($0.memoryMib) MiB" }
    return byModel.sorted { $0.key < $1.key }.map { model, gpus in
      let advice = GPUClassMatching.advice(name: gpus[0].name, memoryMiB: gpus[0].memoryMib, among: classes)
      let message = "\(gpus.count) x \(model) cannot be sold. \(advice)"
      return Notice(.gpuWithoutClass, subject: model, message)
    }
  }

  private var warningNotices: [Notice] {
    (status?.warnings ?? []).map { warning in
      // A figure in the text, such as the free disk space, changes without making it a new warning.
      Notice(.machineWarning, subject: warning.filter { !$0.isNumber }, "The worker warns: \(warning.asSentence)")
    }
  }
}
