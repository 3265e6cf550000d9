import Market
import NodeAPI
import WorkerProtocol

/// Whether what a request runs and installs suits a machine's driver.
extension MachineRequest {
  /// A job or a workspace may keep an image that the table no longer has. Such images were all built on the toolkit's.
  var templateImage: CUDAImage? { template == nil ? nil : software.image(named: image) ?? software.cuda }

  package func softwareWarnings(on machine: MachineDocument, gpuClass: String) -> [String] {
    let imageWarning = templateImage?.warning(aboutDriver: machine.driver)
    return [imageWarning, processorWarning(on: machine), torchWarning(on: machine, gpuClass: gpuClass)].compactMap(
      \.self)
  }

  /// The only processors on which the image is known to run.
  var architecture: ProcessorArchitecture? { software.image(named: image)?.architecture }

  private func processorWarning(on machine: MachineDocument) -> String? {
    guard let found = machine.architecture, found != .amd64 else { return nil }
    let processors = found == .arm64 ? "has ARM processors" : "may not have x86 processors"
    return "This machine \(processors). Images and programs that are built only for x86 do not run on those."
  }

  private func torchWarning(on machine: MachineDocument, gpuClass: String) -> String? {
    let hasTorch = (template != nil && template != .cuda) || image?.contains(/torch|vllm/) == true
    guard !hasTorch, let driver = machine.driver.flatMap({ DriverVersion($0) }) else { return nil }
    let place = template == .cuda ? "with this image's CUDA compiler" : "with this GPU and driver \(driver.major)"
    let failure = "A plain `pip install torch` gets a build that does not work \(place)."
    guard let build = software.torchBuild(driver: driver, gpu: gpuClass, image: image) else { return failure }
    guard !build.constraints.isEmpty else { return nil }
    guard machine.fitsPackages == true else {
      let later = software.torchBuilds.last { $0.since > build.since }
      return failure + (later.map { " Install 'torch<\($0.since)' instead." } ?? "")
    }
    return "The newest PyTorch does not work \(place), so pip and `uv pip` install one for "
      + "CUDA \(build.needs.cuda). A version or lock file that needs a newer CUDA fails."
  }
}
