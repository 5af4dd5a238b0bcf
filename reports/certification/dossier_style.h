#pragma once

#include <string_view>

namespace clew {

std::string_view dossier_style();  // dossier.css

}  // namespace clew
