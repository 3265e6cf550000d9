import NodeAPI

extension JobTask.Resources {
  /// This kind of machine as the node is asked for it.
  package var request: MachineRequest {
    var strict = required ?? MachineDemand()
    strict.driver = strict.driver ?? minimumDriver
    var sizes = MachineDemand()
    sizes.millicores = millicores
    sizes.memoryMib = memoryBytes.map(MemoryText.mebibytes)
    sizes.diskMib = diskBytes > 0 ? MemoryText.mebibytes(bytes: diskBytes) : nil

    var request = MachineRequest(gpuClasses: gpuClasses, gpus: gpus)
    request.hourlyMicros = hourlyMicros
    request.image = image
    request.template = template
    request.required = strict == MachineDemand() ? nil : strict
    request.preferred = sizes.isEmpty ? nil : sizes
    request.dataBytes = dataBytes
    request.rank = rank
    request.interruptible = interruptible
    return request
  }
}
