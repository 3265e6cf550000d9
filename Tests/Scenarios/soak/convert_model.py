"""Downloads SmolLM2-135M-Instruct (Hugging Face, Apache 2.0) and writes it in llama.cpp's format, with 8-bit weights.

    convert_model.py FILE

The package of llama.cpp on conda-forge comes without its converter.
"""

import json
import sys
from pathlib import Path

import gguf
import ml_dtypes  # noqa: F401 (It teaches NumPy the model's bfloat16.)
import numpy
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file

MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"


def download(name):
    return Path(hf_hub_download(MODEL, name))


def write_architecture(writer, config):
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])
    writer.add_head_count_kv(config["num_key_value_heads"])
    writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
    writer.add_rope_freq_base(config["rope_theta"])


def write_tokenizer(writer):
    download("tokenizer_config.json")
    path = download("tokenizer.json")
    tokenizer = json.loads(path.read_text())
    texts = {number: text for text, number in tokenizer["model"]["vocab"].items()}
    types = [gguf.TokenType.NORMAL] * len(texts)
    for added in tokenizer["added_tokens"]:
        types[added["id"]] = gguf.TokenType.CONTROL
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_token_list([texts[number] for number in range(len(texts))])
    writer.add_token_types(types)
    gguf.SpecialVocab(path.parent, load_merges=True).add_to_gguf(writer, quiet=True)


def interleave_halves(weights, head_size):
    """The two libraries pair different rows of a head for the rotary embedding."""
    by_half = weights.reshape(-1, 2, head_size // 2, weights.shape[1])
    return by_half.transpose(0, 2, 1, 3).reshape(weights.shape)


def write_tensors(writer, config):
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    quantization = gguf.GGMLQuantizationType.Q8_0
    for original_name, stored in load_file(download("model.safetensors")).items():
        name = names.get_name(original_name.removesuffix(".weight")) + ".weight"
        weights = stored.astype(numpy.float32)
        if name.endswith(("attn_q.weight", "attn_k.weight")):
            weights = interleave_halves(weights, config["hidden_size"] // config["num_attention_heads"])
        if weights.ndim == 1:
            writer.add_tensor(name, weights)
        else:
            writer.add_tensor(name, gguf.quantize(weights, quantization), raw_dtype=quantization)


def main():
    config = json.loads(download("config.json").read_text())
    writer = gguf.GGUFWriter(sys.argv[1], "llama")
    write_architecture(writer, config)
    write_tokenizer(writer)
    write_tensors(writer, config)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


if __name__ == "__main__":
    main()
