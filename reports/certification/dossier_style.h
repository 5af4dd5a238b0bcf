#pragma once

#include <string_view>

namespace clew {

std::string_view dossier_style();  // dossier.css
std::string_view narrow_style();   // narrow.css
std::string_view screen_style();   // screen.css
std::string_view sweep_style();    // sweep.css

}  // namespace clew
