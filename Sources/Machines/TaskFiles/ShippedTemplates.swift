import NodeAPI
import WorkerProtocol

/// The templates that come with the program. Each is a file in `Templates`, named after the image that it uses.
package enum ShippedTemplates {
  package static var names: [String] { StockImage.allCases.map(\.rawValue) }

  package static func yaml(of name: StockImage) -> [UInt8] {
    switch name {
    case .pytorch: PackageResources.pytorch_yaml
    case .cuda: PackageResources.cuda_yaml
    case .vllm: PackageResources.vllm_yaml
    case .jupyter: PackageResources.jupyter_yaml
    case .comfyui: PackageResources.comfyui_yaml
    case .ollama: PackageResources.ollama_yaml
    case .llamafactory: PackageResources.llamafactory_yaml
    }
  }

  /// All of them, as the API lists them.
  package static func document(classes: [NetworkDocument.GPUClassDocument], software: SoftwareTable) throws
    -> TemplatesDocument
  {
    let rows = try StockImage.allCases.map { name in
      let template = try Template(yaml(of: name), classes: classes)
      var row = TemplatesDocument.Template(
        name: name.rawValue, image: software[name], setup: template.setup(software: software), classes: classes)
      row.title = template.title
      row.summary = template.summary
      return row
    }
    return TemplatesDocument(templates: rows)
  }
}
